/* SPDX-License-Identifier: GPL-2.0 */
/* What the daemons of this network namespace say about themselves. Every user
 * may read it. runtime/status.c writes it, and hb-act(8) has the format.
 */
#ifndef HB_STATE_DAEMONS_H
#define HB_STATE_DAEMONS_H

#include <stddef.h>
#include <stdio.h>
#include <sys/types.h>

#include "base/symptom.h"

/* Tests name another folder in the variable HB_DAEMONS. */
#define HB_DAEMONS_FOLDER	"/run/hb/daemons"
/* The ending of the file with the settings that a daemon has loaded */
#define HB_DAEMON_SETTINGS	".settings"
/* The loop of a daemon renews the status three times in this time. */
#define HB_DAEMON_HANGS_S	30

/* The owner of the peers that hb-frr makes */
#define HB_FRR_OWNER		"frr"
/* Where bfdd waits for hb-frr, unless the operator has chosen another path */
#define HB_FRR_SOCKET_PATH	"/run/frr/hb.sock"

/* The remedy for a node that a daemon keeps out */
#define HB_KEPT_OUT_HOW		"If that node is on, run 'hbctl doctor' there."

/* How a daemon knows of a fault. The first word of its line says this. */
enum hb_fault_kind {
	HB_FAULT_FAILED,	/* it was needed, and has failed */
	HB_FAULT_UNFIT,		/* a trial shows that it would fail */
	HB_FAULT_IDLE,		/* its program does not run on this machine */
	HB_FAULT_UNLOADABLE,	/* it is a unit that systemd cannot load */
	HB_FAULT_KINDS,
};

extern const enum hb_cause hb_fault_causes[HB_FAULT_KINDS];

/* The words between the name of a daemon without actions and the reason */
const char *hb_fault_effect(const struct hb_symptom *fault);

/**
 * struct hb_daemon - a daemon; no text is NULL, and all are fit to print
 * @runs: the process exists. Otherwise, all else is empty.
 * @pid: its number, or 0 if it is in another PID namespace
 * @hangs: it is stopped, or has not renewed its status for HB_DAEMON_HANGS_S
 * @mute: it cannot write its status, as when /run is full
 * @reports: it has a status. Otherwise, all below is empty.
 * @ready: it has begun its work
 * @trying: it has not yet tried all its actions, so @faults can be incomplete
 * @targets: it starts targets of systemd that other units use
 * @dry_run: it only prints its actions
 * @file: the cluster file that it reads, or ""
 * @digest: the digest of the settings that it works with, see plan/loaded.h
 * @reading: changes whenever it has read @file, with or without success
 * @refused: why its last reload failed, or ""
 * @exposed: why it lacks its priority or its locked memory, or ""
 * @faults: each has as its subject the action or the part that it concerns. Its
 *	cause is one of hb_fault_causes[], or none if only the daemon knows it.
 * @holds: the nodes and services that it keeps out, because hb misses them
 * @text: what the texts point into
 */
struct hb_daemon {
	bool runs;
	pid_t pid;
	bool hangs, mute, reports, ready, trying, targets, dry_run;
	const char *file, *digest, *reading, *refused, *exposed;
	struct hb_symptoms faults, holds;
	char *text;
};

/* @name is as in "hb-act". @instance is the group of hb-etcd, and otherwise
 * NULL. This prints nothing, and waits for nothing.
 */
void hb_daemon_read(struct hb_daemon *daemon, const char *name,
		    const char *instance);
void hb_daemon_free(struct hb_daemon *daemon);
/* The lines from which its digest was made, or NULL. The caller frees them. */
char *hb_daemon_settings(const char *name);
/* The file of its status, with an @ending. The caller frees the result. */
char *hb_daemon_path(const char *name, const char *instance,
		     const char *ending);
/* Whether /run/hb has no block or no inode left */
bool hb_run_is_full(void);
/* Open a file if a process has a write lock on it. @pid gets that process, or 0
 * if it is in another PID namespace.
 */
FILE *hb_locked_open(const char *path, pid_t *pid);

#endif
