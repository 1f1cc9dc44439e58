// SPDX-License-Identifier: GPL-2.0
// Links: common/runtime/daemon.c common/base/remedy.c common/base/dkms.c common/base/array.c
// Links: common/base/file.c common/base/message.c common/base/text.c common/base/typed.c
/* What a daemon advises if libhb finds no module that fits */
#include <errno.h>
#include <string.h>

#include "base/message.h"
#include "runtime/daemon.h"
#include "tests/daemons/check.h"

static const char *told;
static char said[1024];

const char *hb_strerror(const struct hb_conn *conn)
{
	(void)conn;
	return told;
}

static void keep(void *arg, int code, const struct hb_place *at,
		 const char *text)
{
	(void)code;
	(void)at;
	snprintf(arg, sizeof(said), "%s", text);
}

/* Returns what the daemon has added to the text of libhb. */
static const char *added_to(const char *text)
{
	struct hb_listener listener = { keep, said };
	const char *at;

	told = text;
	hb_listen(&listener);
	CHECK(daemon_fail(&(struct daemon){ }, -ENOPKG, "x") == HB_EXIT_ABSENT);
	hb_unlisten(&listener);
	at = strstr(said, text);
	CHECK(at);
	return at + strlen(text);
}

TEST(a_missing_module_gets_a_remedy)
{
	CHECK(*added_to("module hb is not loaded"));
}

TEST(a_refused_module_gets_no_second_remedy)
{
	CHECK(!*added_to("the loaded module hb is older than 0.9.0; install"));
}
