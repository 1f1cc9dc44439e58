/* SPDX-License-Identifier: GPL-2.0 */
/* What a daemon has seen and done. Its errors go through base/message.h. */
#ifndef HB_RUNTIME_LOG_H
#define HB_RUNTIME_LOG_H

#include <syslog.h>

#include "base/message.h"

#define LOG_FIELDS	6

/**
 * struct log_entry - what the journal knows of a message besides its text
 * @id: MESSAGE_ID, by which journalctl finds this kind of message
 * @priority: such as LOG_NOTICE
 * @output: the message is the program's output. It goes to standard output,
 *	unless systemd has connected that to the journal. Other messages go to
 *	standard error if that is a terminal, or if there is no journal.
 * @fields: such as { "HB_PEER", name }
 */
struct log_entry {
	const char *id;
	int priority;
	bool output;
	struct {
		const char *name, *value;
	} fields[LOG_FIELDS];
};

/* Without @entry, the message is a plain line on standard error. */
void __printf(2, 3) log_write(const struct log_entry *entry, const char *fmt,
			      ...);

#endif
