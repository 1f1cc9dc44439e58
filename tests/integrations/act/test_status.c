// SPDX-License-Identifier: GPL-2.0
// Links: common/runtime/status.c common/state/daemons.c common/state/process.c
// Links: common/base/symptom.c common/base/array.c common/base/clock.c common/base/file.c
// Links: common/base/message.c common/base/text.c common/base/typed.c
/* The faults in a status. During an upgrade, hbctl and a daemon differ in their
 * versions.
 */
#include <string.h>

#include "runtime/status.h"
#include "tests/daemons/check.h"

#define FAULTS	"failed=a\tone\nunfit=b\ttwo\nidle=c\tthree\nunloadable=d\tfour\n"

static char folder[] = "/tmp/hb-status-XXXXXX";

static void status_begin(void)
{
	CHECK(mkdtemp(folder) && !setenv("HB_DAEMONS", folder, 1));
	status_open("hb-act", NULL);
}

/* A process does not see its own lock, so a child reads the status. */
static void status_check(void (*check)(const struct hb_daemon *daemon))
{
	char *path = hb_daemon_path("hb-act", NULL, "");
	struct hb_daemon daemon;
	int status;

	if (!fork()) {
		hb_daemon_read(&daemon, "hb-act", NULL);
		check(&daemon);
		_exit(0);
	}
	CHECK(wait(&status) > 0 && !unlink(path) && !rmdir(folder) && !status);
	free(path);
}

static void has_all_kinds(const struct hb_daemon *daemon)
{
	const struct hb_symptom *faults = daemon->faults.v;
	char *path = hb_daemon_path("hb-act", NULL, ""), text[256] = "";
	FILE *fp = fopen(path, "re");

	CHECK(fp && fread(text, 1, sizeof(text) - 1, fp));
	CHECK(strstr(text, FAULTS) && daemon->faults.n == 4);
	CHECK(faults[0].cause == HB_CAUSE_FAILED);
	CHECK(faults[1].cause == HB_CAUSE_UNFIT);
	CHECK(faults[2].cause == HB_CAUSE_IDLE && faults[2].level == HB_REMARK);
	CHECK(faults[3].cause == HB_CAUSE_UNLOADABLE);
}

TEST(faults_keep_their_released_words)
{
	status_begin();
	status_fault(HB_FAULT_FAILED, "a", "one");
	status_fault(HB_FAULT_UNFIT, "b", "two");
	status_fault(HB_FAULT_IDLE, "c", "three");
	status_fault(HB_FAULT_UNLOADABLE, "d", "four");
	status_faults_publish();
	status_check(has_all_kinds);
}

static void has_the_unknown_fault(const struct hb_daemon *daemon)
{
	const struct hb_symptom *fault = daemon->faults.v;

	CHECK(daemon->faults.n == 1 && fault->level == HB_WARNING);
	CHECK(!strcmp(fault->subject, "a") && !strcmp(fault->what, "why"));
}

/* A close() would end the lock, so the file stays open. */
TEST(a_fault_of_another_version_is_shown)
{
	static FILE *fp;
	char *path;

	status_begin();
	status_exposed("a\tb");
	path = hb_daemon_path("hb-act", NULL, "");
	fp = fopen(path, "ae");
	free(path);
	CHECK(fp && fputs("colour=red\nslow=a\twhy\n", fp) >= 0 && !fflush(fp));
	status_check(has_the_unknown_fault);
}
