/* SPDX-License-Identifier: GPL-2.0 */
/* What is wrong with the cluster file on this machine, as data. The kernel is
 * not asked.
 */
#ifndef HB_PLAN_REVIEW_H
#define HB_PLAN_REVIEW_H

#include <stdbool.h>
#include <stddef.h>

enum hb_finding_grade {
	/* Missing here, which is normal on some nodes */
	HB_FINDING_NOTE,
	/* hb starts, but a part of the file will not work. */
	HB_FINDING_WARNING,
	/* hb.service refuses the file. */
	HB_FINDING_ERROR,
};

/**
 * struct hb_finding - one thing that is wrong
 * @grade: how bad it is
 * @topic: "file", "key", "sandbox", "doubt", "action", "self", "address",
 *	"device", "user", "unit", "fence", "kubeconfig" or "neighbours".
 *	"address" is normal behind NAT.
 * @code: the exit code of --check, or 0. A note has one if hb.service would
 *	refuse the file, but is not installed.
 * @text: one line, as in "/etc/hb/hb.conf:2:5: CAUSE; REMEDY"
 */
struct hb_finding {
	enum hb_finding_grade grade;
	const char *topic;
	int code;
	char text[1024];
};

/* The caller frees @v. */
struct hb_findings {
	struct hb_finding *v;
	size_t n;
};

enum hb_review_depth {
	/* Only the text of the file and its drop-ins */
	HB_REVIEW_SYNTAX,
	/* Also this machine, but no key is opened, so every user can ask. */
	HB_REVIEW_MACHINE,
	/* Also what the key files contain */
	HB_REVIEW_KEYS,
};

/* Fill @found with a few findings of each topic, and print nothing. Returns the
 * exit code of the first error, or 0.
 */
int hb_plan_review(const char *file, enum hb_review_depth depth,
		   struct hb_findings *found);
/* sandbox.c: whether hb.service is installed, and cannot read @path.
 * @buf then says why.
 */
bool hb_plan_is_barred(const char *path, char *buf, size_t size);
/* Print the findings, and return the exit code of --check. */
int hb_plan_check(const char *file, enum hb_review_depth depth);

#endif
