// SPDX-License-Identifier: LGPL-2.1-or-later
/* failover GROUP [NUMBER]: hb's part of a safe failover.
 *
 * Your engine has elected a leader, and has given this term a NUMBER that it
 * never gives again. Run this program on all members, outside the cgroup of the
 * fence, and pass the number on the leader. Each line says what is safe now.
 *
 * This program does not know your application. Yours has to check for the whole
 * term that the fence would stop it; see libhb(3).
 */
#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <libhb.h>

/* The kernel keeps these numbers, so a lost event does no harm. The engine must
 * compare name and number, because the node may lead again by now.
 */
static int look(struct hb_conn *conn, const char *name, uint64_t *done)
{
	const struct hb_member *member = NULL;
	struct hb_group *group;
	int err = hb_get_group(conn, name, &group);

	while (!err && (member = hb_group_next_member(group, member))) {
		if (hb_member_ended_lease(member) <= *done)
			continue;
		*done = hb_member_ended_lease(member);
		printf("%s is fenced: depose it if its term is %ju\n",
		       hb_member_name(member), (uintmax_t)*done);
	}
	hb_group_free(group);
	return err;
}

/* The lease comes first, because only its fence stops a lost leader. */
static int lead(struct hb_conn *conn, const char *name, uint64_t term)
{
	int err;

	while ((err = hb_request_lease(conn, name, term)) == -EAGAIN)
		poll(NULL, 0, 100);
	if (!err)
		printf("term %ju: start the application\n", (uintmax_t)term);
	return err;
}

int main(int argc, char **argv)
{
	struct hb_conn *conn = argc == 2 || argc == 3 ? hb_open() : NULL;
	int ret = conn ? hb_subscribe(conn, HB_NOW) : -1;
	const struct hb_event *event;
	uint64_t done = 0;

	if (!ret && argc == 3)
		ret = lead(conn, argv[1], strtoull(argv[2], NULL, 10));
	while (ret >= 0) {
		struct pollfd pfd = { hb_fd(conn), POLLIN, 0 };

		fflush(stdout);
		ret = hb_next_event(conn, &event);
		if (ret == HB_NONE)
			poll(&pfd, 1, -1);
		else if (ret > 0)
			ret = look(conn, argv[1], &done);
	}
	fprintf(stderr, "%s\n",
		conn ? hb_strerror(conn) : "usage: failover GROUP [NUMBER]");
	hb_close(conn);
	return 1;
}
