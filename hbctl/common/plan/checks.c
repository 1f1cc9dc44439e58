// SPDX-License-Identifier: GPL-2.0
/* The health checks of this node, from the cluster file to their checkers. The
 * kernel gets only a deadline, and state/checks.c has the rest.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <sys/stat.h>

#include "base/file.h"
#include "base/systemctl.h"
#include "base/text.h"
#include "base/trust.h"
#include "cluster/command.h"
#include "plan/checks.h"
#include "plan/daemons.h"
#include "state/services.h"
#include "state/unit.h"

#define TEMPLATE	"hb-check@.service"
/* That of systemd's units */
#define UNIT_PATH	"/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

static const struct hb_rec *present_of(const struct hb_present *now,
				       const struct hb_service_spec *service)
{
	return hb_list_find(&now->services, HB_A_SERVICE_NAME,
			    service->section->name);
}

/* A check that cannot begin must not end what has reported so far. */
static void service_keep(struct hb_service_spec *service,
			 const struct hb_rec *last)
{
	service->unit = last->tb[HB_A_SERVICE_UNIT] ?
			hb_str(last, HB_A_SERVICE_UNIT) : NULL;
	service->user = hb_uint(last, HB_A_SERVICE_USER);
	service->detect_us = hb_uint(last, HB_A_SERVICE_DETECT_US);
	service->deadline_us = hb_uint(last, HB_A_SERVICE_DEADLINE_US);
}

/* Why no checker can run here, or NULL */
static const char *obstacle(void)
{
	if (!hb_units_are_usable())
		return "systemd does not manage this node";
	if (!hb_unit_is_installed(TEMPLATE))
		return TEMPLATE " is not installed";
	return NULL;
}

/* A user who cannot see the file must not call it wrong. */
static bool is_program(const char *path)
{
	struct stat st;

	if (stat(path, &st))
		return errno == EACCES;
	return S_ISREG(st.st_mode) && st.st_mode & 0111;
}

/* Where hb-check finds a program, or NULL. Needs free(). */
static char *program_find(const char *name)
{
	char folders[] = UNIT_PATH, *rest = folders, *folder, *path;

	if (*name == '/')
		return is_program(name) ? hb_printed("%s", name) : NULL;
	while ((folder = strsep(&rest, ":"))) {
		path = hb_printed("%s/%s", folder, name);
		if (is_program(path))
			return path;
		free(path);
	}
	return NULL;
}

/* The program of a check, as program_find() */
static char *program_of(const struct hb_service_section *section)
{
	char **words, *path;

	hb_command_split(section->check, &words);
	path = program_find(*words);
	free(words);
	return path;
}

/* Returns false if this machine lacks the user of the check. */
static bool user_find(const struct hb_service_section *section, __u64 *user)
{
	struct hb_listener silent = { };
	int code = 0;

	*user = 0;
	hb_listen(&silent);
	if (section->user)
		code = hb_service_user(NULL, section->user, user);
	hb_unlisten(&silent);
	return !code;
}

static bool can_start(const struct hb_service_section *section)
{
	char *path = program_of(section);
	bool found = path;
	__u64 user;

	free(path);
	return found && user_find(section, &user);
}

/* Another user makes a new command too. A typo in either must not replace a
 * check that works.
 */
static void command_fit(struct hb_service_spec *service, bool trusted)
{
	const char *command = service->section->check;
	const char *user = service->section->user ?: "";
	const struct hb_check *last = &service->last_check;
	bool is_new = !last->command || strcmp(last->user, user) != 0 ||
		      strcmp(last->command, command) != 0;

	service->cannot_start = is_new && last->command && *last->command &&
				!can_start(service->section);
	service->withheld = (is_new && !trusted) || service->cannot_start;
	if (service->withheld) {
		command = last->command ?: "";
		user = last->user ?: "";
	}
	service->check.command = hb_printed("%s", command);
	service->check.user = hb_printed("%s", user);
}

static void check_fit(struct hb_service_spec *service,
		      const struct hb_present *now, bool trusted)
{
	const struct hb_service_section *section = service->section;
	const struct hb_rec *last = present_of(now, service);
	struct hb_check *check = &service->check;
	int err = hb_check_read(section->name, &service->last_check);

	/* Who may not read the last check sees no difference in it. */
	service->is_hidden = err == -EACCES;
	command_fit(service, trusted || service->is_hidden);
	check->unit = section->run ? hb_printed("%s", section->run) : NULL;
	check->interval_us = section->check_interval.val;
	check->timeout_us = section->check_timeout.val;
	check->failures = section->check_failures.val;
	if (last && (!*check->command ||
		     (obstacle() && !last->tb[HB_A_SERVICE_DEADLINE_US])))
		service_keep(service, last);
	else
		service->deadline_us = hb_check_deadline_us(check->interval_us,
							    check->timeout_us,
							    check->failures);
}

static bool has_checks(const struct hb_node_spec *spec)
{
	for (size_t i = 0; i < spec->n_services; i++)
		if (spec->services[i].section->check)
			return true;
	return false;
}

void hb_checks_fit(struct hb_node_spec *spec, const struct hb_present *now)
{
	bool trusted = !has_checks(spec) ||
		       !hb_parts_are_open(spec->file, spec->open_file,
					  sizeof(spec->open_file));

	hb_for_each(service, spec->services, spec->n_services)
		if (service->section->check)
			check_fit(service, now, trusted);
}

static void program_review(const struct hb_service_section *section)
{
	char **words, *path, open[HB_FMT_SIZE];
	__u64 user;

	if (!user_find(section, &user))
		hb_warn_at(&section->at,
			   "there is no user '%s' on this machine, so the Check of service %s cannot start",
			   HB_TEXT(section->user), section->name);
	hb_command_split(section->check, &words);
	path = program_find(*words);
	if (!path)
		hb_warn_at(&section->at,
			   "there is no program '%s' on this machine, so the Check of service %s cannot start; install it, make it executable, or name the nodes of the service in Nodes",
			   HB_TEXT(*words), section->name);
	else if (hb_path_is_open(path, user, open, sizeof(open)))
		hb_warn_at(&section->at,
			   "others can write %s, and so choose what the Check of service %s runs; correct that with 'chown root' and 'chmod go-w'",
			   open, section->name);
	free(path);
	free(words);
}

static void open_file_warn(const char *open)
{
	hb_warn("others than root can write %s, so hb runs no new command of a Check; correct that with 'chown root' and 'chmod go-w'",
		open);
}

static void programs_review(const struct hb_node_spec *spec)
{
	for (size_t i = 0; i < spec->n_services; i++)
		if (spec->services[i].section->check)
			program_review(spec->services[i].section);
}

void hb_checks_review(const struct hb_node_spec *spec)
{
	char open[HB_FMT_SIZE];

	if (has_checks(spec) &&
	    hb_parts_are_open(spec->file, open, sizeof(open)))
		open_file_warn(open);
	programs_review(spec);
}

void hb_checks_warn(const struct hb_plan *plan)
{
	const struct hb_node_spec *spec = plan->spec;

	if (*spec->open_file)
		open_file_warn(spec->open_file);
	programs_review(spec);
	hb_for_each(service, spec->services, spec->n_services) {
		if (service->cannot_start)
			hb_warn_at(&service->section->at,
				   "service %s keeps its last Check and User",
				   service->section->name);
		if (service->section->check && obstacle())
			hb_warn_at(&service->section->at,
				   "the Check of service %s will not run, because %s",
				   service->section->name, obstacle());
	}
}

static const char *unit_text(const char *service, char *buf, size_t size)
{
	return hb_fmt_printf(buf, size, "hb-check@%s.service", service);
}

/* hb.service must not fail for a checker, because the deadline covers that. */
static int checker_do(const char *verb, const char *service)
{
	int code = hb_unit_do(verb, HB_FMT(unit_text, service));

	return getenv("INVOCATION_ID") ? 0 : code;
}

/* A checker of a service that is new in the kernel may be about to end. */
static int check_apply(const struct hb_service_spec *service,
		       const struct hb_present *now, bool revive)
{
	const char *name = service->section->name;
	const struct hb_rec *last = present_of(now, service);
	bool differs = hb_check_differs(service);
	int err = differs ? hb_check_write(name, &service->check) : 0;

	if (err)
		return hb_fail(HB_EXIT_KERNEL,
			       "cannot store the Check of service %s in /run/hb: %s",
			       name, strerror(-err));
	if (obstacle() || !*service->check.command)
		return 0;
	if (differs || !last || !last->tb[HB_A_SERVICE_DEADLINE_US])
		return checker_do("restart", name);
	if (revive && !hb_unit_is_active(HB_FMT(unit_text, name)))
		return checker_do("start", name);
	return 0;
}

static bool wants_check(const struct hb_node_spec *spec, const char *name)
{
	for (size_t i = 0; i < spec->n_services; i++)
		if (!strcmp(spec->services[i].section->name, name))
			return spec->services[i].section->check;
	return false;
}

int hb_checks_apply(const struct hb_plan *plan, bool revive)
{
	const struct hb_node_spec *spec = plan->spec;
	glob_t had = hb_checks_list();
	int code, worst = 0;

	for (size_t i = 0; i < had.gl_pathc; i++) {
		if (wants_check(spec, had.gl_pathv[i]))
			continue;
		hb_check_remove(had.gl_pathv[i]);
		code = obstacle() ? 0 : checker_do("stop", had.gl_pathv[i]);
		worst = worst ?: code;
	}
	globfree(&had);
	hb_checks_tidy();
	hb_for_each(service, spec->services, spec->n_services) {
		code = service->section->check ?
		       check_apply(service, plan->now, revive) : 0;
		worst = worst ?: code;
	}
	return worst;
}
