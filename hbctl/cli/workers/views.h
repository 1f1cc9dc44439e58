/* SPDX-License-Identifier: GPL-2.0 */
/* The views that the commands "hbctl workers" of this network namespace have
 * published. Every user may read them. Nothing here prints.
 */
#ifndef HB_STATE_VIEWS_H
#define HB_STATE_VIEWS_H

#include <stddef.h>
#include <linux/types.h>

#define HB_VIEWS_FOLDER	"/run/hb"
/* It stands for an empty text, because no name has a slash. */
#define HB_VIEW_EMPTY	"/"
#define HB_VIEW_STATES	3

/* "ready", "paused" and "lost" */
extern const char *const hb_view_states[HB_VIEW_STATES];

/**
 * struct hb_view_worker - the last verdict about a worker
 * @name: its name
 * @reason: the reason, or ""
 * @state: an index of hb_view_states[]
 * @incarnation: that of its node, or 0
 * @program: that of its service, or 0
 * @tried_ns: since when its handler has been tried without success, or 0
 */
struct hb_view_worker {
	const char *name, *reason;
	unsigned int state;
	__u64 incarnation, program, tried_ns;
};

/**
 * struct hb_view - the view of one command
 * @path: where it is
 * @file: the command's state file, fit to print
 * @service: its service, or ""
 * @fault: NULL if the view is current; else "has crashed" or "hangs"
 * @v: the workers, sorted by their names
 * @n: their number
 * @text: what the texts point into
 */
struct hb_view {
	char *path;
	const char *file, *service, *fault;
	struct hb_view_worker *v;
	size_t n;
	char *text;
};

struct hb_views {
	struct hb_view *v;
	size_t n;
};

struct hb_views hb_views_read(void);
void hb_views_free(struct hb_views *all);
/* &hb_view.file and &hb_view.path for a state file. Both need free(). */
char *hb_view_file(const char *state_file);
char *hb_view_path(const char *state_file);

#endif
