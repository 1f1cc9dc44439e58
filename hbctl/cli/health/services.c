// SPDX-License-Identifier: GPL-2.0
/* Which services do not work, or are not watched? */
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/parse.h"
#include "base/systemctl.h"
#include "cli/health/symptom.h"
#include "state/services.h"
#include "state/unit.h"

/* The maintenance of a service has no end. */
#define FORGOTTEN_NS	(24ULL * 3600 * NS_PER_SEC)
#define LATELY_NS	(60 * NS_PER_SEC)
#define OFTEN		3
/* A service that has had its state for so long is in no loop. */
#define CALM_NS		(20 * NS_PER_SEC)

static bool counts(const struct hb_health *health, const struct hb_rec *service)
{
	const struct hb_list some = { health->peers->v, health->n_peers };

	return !(health->flags & HB_HEALTH_SOME) ||
	       hb_list_find(&some, HB_A_PEER_NAME,
			    hb_str(service, HB_A_SERVICE_NODE));
}

static const char *remedy_of(const struct hb_rec *service)
{
	static const char *const remedies[] = {
		[HB_SERVICE_REASON_NO_FOLLOWER] =
			"hb-check has no result for it, or hb-units does not follow its unit. If that lasts, see \"systemctl status 'hb-check@*' hb-units\" on its node.",
		[HB_SERVICE_REASON_NO_UNIT] =
			"Its node has no such unit. Correct Unit=, or limit the service with Nodes=.",
	};
	enum hb_service_reason reason = hb_uint(service, HB_A_SERVICE_REASON);

	if (hb_uint(service, HB_A_SERVICE_STATE) == HB_SERVICE_STATE_FAILED &&
	    service->tb[HB_A_SERVICE_DEADLINE_US] &&
	    reason != HB_SERVICE_REASON_NO_FOLLOWER)
		return "Its Check fails. See \"journalctl -u 'hb-check@*'\".";
	return (reason < ARRAY_SIZE(remedies) ? remedies[reason] : NULL) ?:
	       "See 'hbctl service show -d'.";
}

static const char *name_text(const struct hb_rec *service, char *buf,
			     size_t size)
{
	return hb_fmt_printf(buf, size, "%s:%s",
			     HB_ATTR(service, HB_A_SERVICE_NODE),
			     HB_ATTR(service, HB_A_SERVICE_NAME));
}

/* As in "service db-1:pg frozen (silent)" */
static void service_examine(struct hb_health *health,
			    const struct hb_rec *service)
{
	__u64 since_ns = hb_uint(service, HB_A_SERVICE_SINCE_NS);
	bool forgotten = since_ns > FORGOTTEN_NS;
	bool why = hb_uint(service, HB_A_SERVICE_REASON);
	const char *name = HB_FMT(name_text, service);

	if (!hb_service_needs_help(service))
		hb_symptom_add(health, forgotten ? HB_WARNING : HB_NOTE,
			       forgotten ? HB_PROBLEM_ENDLESS :
					   HB_PROBLEM_MAINTENANCE, name,
			       "'hbctl service set SERVICE state up' on its node ends it.",
			       "service %s has been in maintenance for %s",
			       name, HB_SECONDS(since_ns));
	else
		hb_symptom_add(health, hb_service_is_down(service) ?
			       HB_CRITICAL : HB_WARNING, HB_PROBLEM_SERVICE,
			       name, remedy_of(service),
			       "service %s %s%s%s%s", name,
			       HB_ATTR(service, HB_A_SERVICE_STATE),
			       why ? " (" : "",
			       why ? HB_ATTR(service, HB_A_SERVICE_REASON) : "",
			       why ? ")" : "");
}

/* Once hb keeps the clients from a server that is idle, none starts it again. A
 * unit that also starts at boot usually runs for ever.
 */
static void socket_examine(struct hb_health *health,
			   const struct hb_rec *service)
{
	const char *unit = hb_str(service, HB_A_SERVICE_UNIT);
	const char *name = HB_ATTR(service, HB_A_SERVICE_NAME);
	char *socket = *unit ? hb_unit_socket(unit) : NULL;
	char how[HB_ADVICE_SIZE];

	if (!socket)
		return;
	hb_fmt_printf(how, sizeof(how),
		      "Write Unit=%s, unless the server has to run all the time.",
		      HB_TEXT(socket));
	hb_symptom_add(health, hb_unit_is_enabled(unit, HB_UNIT_AT_BOOT) ?
		       HB_REMARK : HB_WARNING, HB_PROBLEM_SERVICE, name, how,
		       "service %s follows %s, which %s starts on demand, so hb takes an idle server for a missing one",
		       name, HB_TEXT(unit), HB_TEXT(socket));
	free(socket);
}

void hb_sockets_examine(struct hb_health *health)
{
	hb_for_each(service, health->services->v, health->services->n)
		socket_examine(health, *service);
}

/* The recent ends of all services; @is_read: @list has been filled */
struct ends {
	struct hb_list list;
	bool is_read;
};

/* The phases of one end are several events. */
static bool is_recent_end(const struct hb_rec *event, __u64 now)
{
	return hb_uint(event, HB_A_EVENT_SERVICE_TO) ==
	       HB_SERVICE_STATE_EXITED &&
	       hb_uint(event, HB_A_EVENT_SERVICE_FROM) !=
	       HB_SERVICE_STATE_EXITED &&
	       now < LATELY_NS + hb_uint(event, HB_A_EVENT_MONOTONIC_NS);
}

static void ends_read(struct hb_health *health, struct ends *ends)
{
	__u64 now = hb_clock_ns(CLOCK_MONOTONIC);
	const struct hb_list *pages = hb_health_events(health);

	for (size_t i = 0; i < pages->n; i++)
		hb_for_each_nested(event, pages->v[i], HB_A_EVENTS_EVENT)
			if (is_recent_end(event, now))
				/* NOLINTNEXTLINE(bugprone-sizeof-expression) */
				*hb_append(ends->list.v, ends->list.n) = event;
	ends->is_read = true;
}

static unsigned int ends_count(struct hb_health *health, struct ends *ends,
			       const struct hb_rec *service)
{
	enum hb_service_state state = hb_uint(service, HB_A_SERVICE_STATE);
	__u64 since_ns = hb_uint(service, HB_A_SERVICE_SINCE_NS);
	unsigned int n = 0;

	if (!since_ns || since_ns >= CALM_NS ||
	    (state != HB_SERVICE_STATE_UP && state != HB_SERVICE_STATE_EXITED))
		return 0;
	if (!ends->is_read)
		ends_read(health, ends);
	hb_for_each(end, ends->list.v, ends->list.n)
		n += !strcmp(hb_str(*end, HB_A_EVENT_PEER),
			     hb_str(service, HB_A_SERVICE_NODE)) &&
		     !strcmp(hb_str(*end, HB_A_EVENT_SERVICE),
			     hb_str(service, HB_A_SERVICE_NAME));
	return n;
}

/* A program in a crash loop is up at many checks, which would end its alert. */
static void loop_examine(struct hb_health *health, struct ends *ends,
			 const struct hb_rec *service)
{
	unsigned int n = ends_count(health, ends, service);

	if (n >= OFTEN)
		hb_symptom_add(health, HB_WARNING, HB_PROBLEM_SERVICE,
			       HB_FMT(name_text, service),
			       "See the log of its program on that node.",
			       "service %s has exited %u times within a minute",
			       HB_FMT(name_text, service), n);
}

/* ReturnWithin: the longest among the peers, or 0 if one has no limit */
static __u64 return_within_ns(const struct hb_health *health)
{
	__u64 us, longest = 0;

	hb_for_each(peer, health->peers->v, health->peers->n) {
		us = hb_uint(*peer, HB_A_PEER_RETURN_WITHIN_US);
		if (hb_peer_is_bfd(*peer))
			continue;
		if (!us || us > UINT64_MAX / NS_PER_US)
			return 0;
		longest = MAX(longest, us);
	}
	return (longest ?: HB_DEFAULT_RETURN_WITHIN_US) * NS_PER_US;
}

/* A program may start only on the holder, and then needs its time there too. */
static bool is_standby(const struct hb_health *health, __u64 lately_ns)
{
	hb_for_each(group, health->groups->list.v, health->groups->list.n)
		if (hb_is_among_holders(health, *group) &&
		    (!hb_uint(*group, HB_A_GROUP_HOLDS) ||
		     hb_uint(*group, HB_A_GROUP_HOLDER_SINCE_NS) < lately_ns))
			return true;
	return false;
}

static size_t listed_count(const struct hb_health *health)
{
	size_t n = 0;

	hb_for_each(service, health->services->v, health->services->n)
		n += hb_uint(*service, HB_A_SERVICE_LISTED);
	return n;
}

/* Each program gives its service an incarnation. A script gives none, but the
 * first changes of a node only add the services of its file.
 */
static bool has_started(const struct hb_health *health,
			const struct hb_rec *service)
{
	if (service->tb[HB_A_SERVICE_INCARNATION])
		return true;
	if (service->tb[HB_A_SERVICE_UNIT] || service->tb[HB_A_SERVICE_USER] ||
	    service->tb[HB_A_SERVICE_DETECT_US])
		return false;
	return hb_uint(service, HB_A_SERVICE_CHANGE_NUMBER) >
	       listed_count(health);
}

/* Only its own node knows that a service is in the file, and whether the node
 * is a standby.
 */
static void start_examine(struct hb_health *health,
			  const struct hb_rec *service)
{
	__u64 since_ns = hb_uint(service, HB_A_SERVICE_SINCE_NS), allowed_ns;
	const char *name;

	if (!hb_uint(service, HB_A_SERVICE_LISTED) ||
	    hb_uint(service, HB_A_SERVICE_STATE) != HB_SERVICE_STATE_STOPPED ||
	    has_started(health, service))
		return;
	allowed_ns = return_within_ns(health);
	if (!allowed_ns || since_ns < allowed_ns ||
	    is_standby(health, allowed_ns))
		return;
	name = HB_FMT(name_text, service);
	hb_symptom_add(health, HB_WARNING, HB_PROBLEM_SERVICE, name,
		       "See why its program does not start. If it is meant to stay off, run 'hbctl service set SERVICE state maintenance', or take this node out of its Nodes.",
		       "service %s has never started in %s", name,
		       HB_SECONDS(since_ns));
}

void hb_services_examine(struct hb_health *health)
{
	struct ends ends = { };

	hb_for_each(service, health->services->v, health->services->n) {
		if (!counts(health, *service))
			continue;
		if (hb_service_needs_help(*service) ||
		    hb_uint(*service, HB_A_SERVICE_STATE) ==
		    HB_SERVICE_STATE_MAINTENANCE)
			service_examine(health, *service);
		loop_examine(health, &ends, *service);
		start_examine(health, *service);
	}
	free(ends.list.v);
}
