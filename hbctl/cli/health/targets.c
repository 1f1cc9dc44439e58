// SPDX-License-Identifier: GPL-2.0
/* Can the units start that are linked to the targets of hb-act? systemd starts
 * a target without a word if a unit that it wants is masked or missing.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "cli/health/symptom.h"
#include "state/unit.h"

#define LINKS	"hb-{down,holder,left,up}@*.target.{wants,requires,upholds}/*"
#define BUS	"/run/dbus/system_bus_socket"

static void loss_add(struct hb_health *health, const char *target,
		     const char *what, const char *state, const char *how)
{
	hb_symptom_add(health, HB_WARNING, HB_PROBLEM_ACTION, HB_TEXT(target),
		       how, "%s is %s, so hb-act cannot start what %s wants",
		       HB_TEXT(what), state, HB_TEXT(target));
}

struct search {
	struct hb_health *health;
	struct hb_followers followers;
};

/* Cuts @link into its parts. */
static void link_examine(char *link, void *arg)
{
	struct search *search = arg;
	struct hb_health *health = search->health;
	const char *unmask = "Run 'systemctl unmask' for it.";
	bool dangles = access(link, F_OK) && errno == ENOENT;
	char *unit = strrchr(link, '/'), *target;
	enum hb_unit_file found;

	*unit++ = 0;
	*strrchr(link, '.') = 0;
	target = strrchr(link, '/') + 1;
	found = hb_unit_file(unit, HB_UNIT_NOW);
	if (found == HB_UNIT_MASKED)
		loss_add(health, target, unit, "masked", unmask);
	else if (found == HB_UNIT_MISSING && dangles)
		loss_add(health, target, unit, "missing",
			 "Install it, or remove the link in the folder of the target.");
	else if (hb_unit_file(target, HB_UNIT_NOW) == HB_UNIT_MASKED)
		loss_add(health, target, target, "masked", unmask);
	else if (access(BUS, F_OK) && errno == ENOENT)
		loss_add(health, target, "D-Bus", "missing",
			 "Install and start dbus, then run 'systemctl restart hb-act'.");
	else
		*hb_append(search->followers.v, search->followers.n) =
			(struct hb_follower){
				hb_printed("%s", target),
				hb_printed("%s", unit),
			};
}

void hb_targets_examine(struct hb_health *health)
{
	struct search search = { health };
	struct hb_followers *all = &search.followers;

	hb_unit_paths(LINKS, link_examine, &search);
	hb_instances_examine(health, all);
	hb_followers_examine(health, all);
	hb_for_each(each, all->v, all->n) {
		free(each->target);
		free(each->unit);
	}
	free(all->v);
}

/* A drop-in of a target can name units too. */
bool hb_targets_are_used(void)
{
	return hb_unit_path_exists("hb-{down,holder,left,up}@*.target.*/*",
				   HB_UNIT_NOW);
}
