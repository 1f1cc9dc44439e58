// SPDX-License-Identifier: GPL-2.0
/* Does this node do what the cluster file says, and will it after a reboot?
 * While neither the files nor the kernel have changed, the record answers. Only
 * otherwise the file is read, as far as this user may.
 */
#include <string.h>
#include <unistd.h>
#include <linux/capability.h>
#include <sys/prctl.h>

#include "cli/health/symptom.h"
#include "plan/apply.h"
#include "plan/review.h"

#define DIFF \
	"'hbctl apply --diff' shows the difference, and 'hbctl apply' removes it."

/* hb-metrics.service is root, but the kernel compares no key for it. */
static bool may_use_keys(void)
{
	return !geteuid() && prctl(PR_CAPBSET_READ, CAP_NET_ADMIN) == 1;
}

static void changed_add(struct hb_health *health, const char *path)
{
	hb_symptom_add(health, HB_WARNING, HB_PROBLEM_FILE_DIFFERS, "",
		       "Run 'hbctl apply'.",
		       "%s has changed since it was applied", path);
}

static void key_set_add(struct hb_health *health)
{
	hb_symptom_add(health, HB_WARNING, HB_PROBLEM_FILE_DIFFERS, "",
		       "To keep the new key, first write it into the file that Key= names. Then run 'hbctl apply'.",
		       "a command has set a key, but a reboot brings back that of %s",
		       HB_CLUSTER_FILE);
}

static void differs_add(struct hb_health *health)
{
	hb_symptom_add(health, HB_WARNING, HB_PROBLEM_FILE_DIFFERS, "", DIFF,
		       "this node does not do what " HB_CLUSTER_FILE " says");
}

static void refused_add(struct hb_health *health, const char *why)
{
	hb_symptom_add(health, HB_WARNING, HB_PROBLEM_FILE_REFUSED, "",
		       "Correct this, and run 'hbctl apply'.",
		       "hb will not start at boot: %s", why);
}

/* After a blackout, the group can be off on all its members. */
static void off_add(struct hb_health *health, const struct hb_group_off *off)
{
	const char *remedy = "Put the last Nodes back, and run 'hbctl apply'.";

	if (off->runs)
		hb_symptom_add(health, HB_WARNING, HB_PROBLEM_FILE_REFUSED, "",
			       remedy,
			       "group %s will not start at boot, because %s",
			       off->name, off->why);
	else
		hb_symptom_add(health, HB_CRITICAL, HB_PROBLEM_GROUP, off->name,
			       remedy, HB_STAYS_OFF, off->name, off->why);
}

/* Only doctor asks what is missing, because the answer needs the whole file.
 * An address can be missing behind NAT, and hb-act tries the actions itself.
 * doctor looks at the neighbour table even without a file.
 */
static void finding_add(struct hb_health *health,
			const struct hb_symptom *finding)
{
	bool sure = finding->level == HB_WARNING &&
		    finding->cause != HB_CAUSE_DOUBT &&
		    finding->cause != HB_CAUSE_ADDRESS;

	if (health->flags & HB_HEALTH_THOROUGH &&
	    finding->cause != HB_CAUSE_NEIGHBOURS)
		hb_symptom_add(health, sure ? HB_WARNING : HB_REMARK,
			       HB_PROBLEM_FILE_UNFIT,
			       hb_cause_words[finding->cause],
			       sure ? "Correct this, and run 'hbctl apply'." :
				      "If this is meant, there is nothing to do.",
			       "%s", finding->what);
}

enum reading { READING_GOOD, READING_REFUSED, READING_NONE };

static enum reading review(struct hb_health *health, bool systemd, bool keys)
{
	enum reading result = READING_GOOD;
	struct hb_symptoms found;

	if (access(HB_CLUSTER_FILE, R_OK) && geteuid())
		return READING_NONE;
	hb_plan_review(HB_CLUSTER_FILE,
		       keys ? HB_REVIEW_KEYS : HB_REVIEW_MACHINE, &found);
	hb_for_each_symptom(finding, &found) {
		if (finding->level != HB_CRITICAL ||
		    (!systemd && finding->cause == HB_CAUSE_SANDBOX)) {
			finding_add(health, finding);
		} else if (geteuid() && finding->code == HB_EXIT_PERM &&
			   finding->cause == HB_CAUSE_FILE) {
			result = READING_NONE;
			break;
		} else if (result == READING_GOOD) {
			refused_add(health, finding->what);
			result = READING_REFUSED;
		}
	}
	hb_symptoms_free(&found);
	return result;
}

/* Keep the first error in a text of HB_ADVICE_SIZE bytes. */
static void error_keep(void *error, int code, const struct hb_place *at,
		       const char *text)
{
	if (code && !*(char *)error)
		snprintf(error, HB_ADVICE_SIZE, "%s%s",
			 HB_FMT(hb_place_text, at), text);
}

static void compare(struct hb_health *health, struct hb_machine *machine,
		    const struct hb_record *record, bool keys)
{
	char error[HB_ADVICE_SIZE] = "";
	struct hb_listener listener = { error_keep, error };
	unsigned int flags = keys ? HB_EXAMINE_KEYS : 0;
	struct hb_examined found;
	int code;

	if (!(health->flags & HB_HEALTH_QUICK) && !health->idle)
		flags |= HB_EXAMINE_REHEARSE;
	hb_listen(&listener);
	code = hb_plan_examine(health->conn, HB_CLUSTER_FILE, flags, &found);
	hb_unlisten(&listener);
	machine->needs = found.needs;
	if (code && code != HB_EXIT_FOUND && code != HB_EXIT_AGAIN)
		refused_add(health, error);
	else if (*found.off.name)
		off_add(health, &found.off);
	else if (health->idle && machine->managed)
		return;
	else if (*found.refusal)
		hb_symptom_add(health, HB_WARNING, HB_PROBLEM_FILE_DIFFERS, "",
			       "Put the last file back, or do as the refusal says.",
			       "'hbctl apply' refuses the file, but the next boot would load it: %s",
			       found.refusal);
	else if (code == HB_EXIT_FOUND)
		differs_add(health);
	if (*record->changed_key && (!keys || code == HB_EXIT_FOUND))
		changed_add(health, record->changed_key);
	if (record->key_set && (!keys || code == HB_EXIT_FOUND))
		key_set_add(health);
	if (*found.wrong_host)
		hb_symptom_add(health, HB_WARNING, HB_PROBLEM_ADDRESS, "",
			       "Correct the address on this machine or in the file, unless NAT translates it.",
			       "No peer is up. In " HB_CLUSTER_FILE ", %s",
			       found.wrong_host);
}

void hb_file_examine(struct hb_health *health, struct hb_machine *machine,
		     const struct hb_record *record)
{
	bool runs = record->exists && health->node &&
		    hb_record_fits(record, health->node, health->peers,
				   health->services, health->groups);
	const char *changed = *record->changed ? record->changed :
						 record->changed_key;
	enum reading reading = READING_NONE;
	bool keys = may_use_keys();

	if (!machine->has_file) {
		if (runs)
			hb_symptom_add(health, HB_WARNING,
				       HB_PROBLEM_FILE_MISSING, "",
				       "Put it back. 'hbctl config' prints what the kernel knows.",
				       "%s is gone, so hb will not start at boot",
				       HB_CLUSTER_FILE);
		return;
	}
	machine->needs = record->needs;
	if (!record->exists || *changed || record->key_set ||
	    (!runs && !health->idle) ||
	    health->flags & (HB_HEALTH_THOROUGH | HB_HEALTH_REBOOT))
		reading = review(health, machine->systemd, keys);
	if (reading == READING_GOOD)
		compare(health, machine, record, keys);
	if (reading != READING_NONE)
		return;
	/* root can apply by hand what the service cannot read. */
	if (machine->systemd && *record->barred)
		refused_add(health, record->barred);
	if (record->key_set && !health->idle)
		key_set_add(health);
	if (*changed)
		changed_add(health, changed);
	else if (record->exists && !runs && !health->idle)
		differs_add(health);
}
