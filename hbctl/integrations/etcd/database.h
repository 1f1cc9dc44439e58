/* SPDX-License-Identifier: GPL-2.0 */
/* The PostgreSQL of this member: its data directory, and its postmaster */
#ifndef HB_ETCD_DATABASE_H
#define HB_ETCD_DATABASE_H

#include <stdint.h>
#include <sys/types.h>
#include <sys/un.h>
#include <linux/types.h>
#include <systemd/sd-event.h>

/* Where the postmaster runs, seen from the cgroup of the fence */
enum database_place {
	DATABASE_STOPPED,
	DATABASE_INSIDE,
	DATABASE_OUTSIDE,
	DATABASE_UNREADABLE,
};

/**
 * struct database - begins with DATABASE_NONE
 * @loop: the loop of the daemon
 * @on_end: is called when the postmaster ends
 * @data: the argument for @on_end
 * @directory: the data directory, or -1
 * @system_id: the system identifier in its control file, or 0
 * @pid: the postmaster, if @pidfd is open
 * @pidfd: the same process, or -1
 * @end: watches @pidfd
 * @socket: its Unix socket, or zeros while that is unknown
 */
struct database {
	sd_event *loop;
	sd_event_io_handler_t on_end;
	void *data;
	int directory;
	uint64_t system_id;
	pid_t pid;
	int pidfd;
	sd_event_source *end;
	struct sockaddr_un socket;
};

#define DATABASE_NONE	{ .directory = -1, .pidfd = -1 }

/* Look for the postmaster of the data directory that is already known. */
enum database_place database_follow(struct database *db, const char *cgroup);
/* The same, but also search @cgroup for the database of the Patroni that has
 * this leader key and this system identifier, or any if that is 0.
 */
enum database_place database_find(struct database *db, const char *cgroup,
				  const char *key, uint64_t system_id);
/* An open directory would keep its file system busy. */
void database_forget(struct database *db);

/* Returns a connection to the Unix socket of the postmaster, or -errno. */
int database_connect(struct database *db);

/* These need a postmaster. The time is of CLOCK_MONOTONIC. */
bool database_began_before(const struct database *db, __u64 ns);
/* Ask for an immediate shutdown. Sets errno if it fails. */
bool database_quit(const struct database *db);

#endif
