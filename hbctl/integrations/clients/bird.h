/* SPDX-License-Identifier: GPL-2.0 */
/* What BIRD says on its control socket: a greeting, and then the reply to one
 * command. Pure: text in, meaning out. Made to be fuzzed.
 */
#ifndef HB_CLIENTS_BIRD_H
#define HB_CLIENTS_BIRD_H

#include <stddef.h>

enum bird_answer {
	BIRD_PARTIAL,	/* more has to come */
	BIRD_OK,
	BIRD_DISABLED,	/* the protocol does not run, so it has no routes */
	BIRD_UNKNOWN,	/* no protocol has the name */
	BIRD_REFUSED,
	BIRD_FOREIGN,	/* this is no BIRD */
};

/* For BIRD_REFUSED, @text gets what BIRD has said. */
enum bird_answer bird_answer(const char *reply, char *text, size_t size);

#endif
