// SPDX-License-Identifier: GPL-2.0
/* The command that silences a partner knows that it was heard before. It leaves
 * the time in a file, so that a repetition does not take the partner for dead.
 */
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/array.h"
#include "base/clock.h"
#include "base/file.h"
#include "plan/silenced.h"

#define FOLDER	"/run/hb"

/* Returns when the peer was last heard or else last changed, or 0. */
static __u64 peer_read(struct hb_conn *conn, const char *name,
		       char path[PATH_MAX])
{
	struct hb_list peers = { };
	__u64 heard_ns = 0;

	hb_request(conn, HB_CMD_PEER_GET);
	if (hb_send(conn, &peers) < 0)
		return 0;
	hb_for_each(peer, peers.v, peers.n) {
		if (strcmp(hb_str(*peer, HB_A_PEER_NAME), name) != 0)
			continue;
		snprintf(path, PATH_MAX, FOLDER "/silenced.%llx",
			 hb_uint(*peer, HB_A_PEER_ID));
		heard_ns = hb_clock_ns(CLOCK_MONOTONIC) -
			   (hb_uint(*peer, HB_A_PEER_SILENCE_NS) ?:
			    hb_uint(*peer, HB_A_PEER_SINCE_NS));
	}
	hb_list_free(&peers);
	return heard_ns;
}

void hb_silenced_note(struct hb_conn *conn, const char *name)
{
	struct hb_draft draft;
	char path[PATH_MAX];

	if (!peer_read(conn, name, path))
		return;
	if (!mkdir(FOLDER, 0755))
		chmod(FOLDER, 0755);
	fprintf(hb_draft_open(&draft), "%llu\n", hb_clock_ns(CLOCK_MONOTONIC));
	hb_file_replace(path, &draft, NULL);
}

bool hb_silenced_is_noted(struct hb_conn *conn, const char *name)
{
	char path[PATH_MAX], line[32];
	__u64 heard_ns = peer_read(conn, name, path);

	return heard_ns &&
	       strtoull(hb_file_line(path, line, sizeof(line)), NULL, 10) >
	       heard_ns;
}
