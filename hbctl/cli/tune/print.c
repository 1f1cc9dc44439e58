// SPDX-License-Identifier: GPL-2.0
/* Print the advice for a peer, with what it rests on. The plain text claims
 * only what was seen. The details and JSON have what the model extrapolates.
 */
#include <math.h>

#include "cli/tune/advice.h"
#include "cluster/groups.h"
#include "print/fmt.h"

/* The largest there is for what no integer can be. */
static __u64 to_uint(double val)
{
	/* not by ?:, whose result would be a double */
	if (val < 1e19)
		return val;
	return ~0ULL;
}

static __u64 to_ns(double seconds)
{
	return to_uint(seconds * NS);
}

#define SECONDS(seconds)	HB_DURATION(to_ns((seconds) + 0.5 / NS))
#define EVERY(rate)		HB_FMT(fmt_every, rate)

static const char *fmt_every(double rate, char *buf, size_t size)
{
	double every = rate > 0 ? 1 / rate : 1e300;

	if (every > 1000 * YEAR)
		snprintf(buf, size, "less than 1 in 1000 years");
	else if (every > 2 * YEAR)
		snprintf(buf, size, "1 in %.0f years", every / YEAR);
	else
		snprintf(buf, size, "1 in %s", SECONDS(every));
	return buf;
}

/* A duration to paste, which must not be rounded */
static const char *fmt_setting(__u64 us, char *buf, size_t size)
{
	snprintf(buf, size, "%llu%s", us % 1000 ? us : us / 1000,
		 us % 1000 ? "us" : "ms");
	return buf;
}

static void json_setting(struct hb_out *out, const char *key,
			 const struct hb_tune_model *m,
			 const struct hb_tune_setting *s)
{
	double seen = hb_tune_seen(m->data, s);

	hb_out_obj(out, key);
	hb_out_str(out, "detect", NULL, s->adaptive ? "adaptive" : "fixed");
	hb_out_uint(out, "interval_us", NULL,
		    to_uint(s->interval * 1e6 + 0.5));
	hb_out_uint(out, "multiplier", NULL, s->multiplier);
	hb_out_uint(out, "detect_us", NULL,
		    to_uint(s->detect * 1e6 + 0.5));
	hb_out_uint(out, "mistake_every_ns", NULL,
		    to_ns(1 / hb_tune_expected(m, s)));
	hb_out_uint(out, "seen", NULL, to_uint(seen));
	hb_out_uint(out, "surely_not_within_ns", NULL,
		    to_ns(m->data->span / hb_tune_upper(seen)));
	hb_out_uint(out, "late", NULL,
		    to_uint(hb_tune_late(m->data, s)));
	hb_out_obj_end(out);
}

static void text_late(FILE *fp, const struct hb_tune_data *d,
		      const struct hb_tune_setting *s)
{
	double late = hb_tune_late(d, s);
	double stalls = hb_tune_hist_tail(&d->late, s->interval / 2);

	if (late)
		fprintf(fp,
			"    lateness of this node that its peer may take for death: %.0f seen\n",
			late);
	else if (stalls)
		fprintf(fp,
			"    lateness of this node that puts verdicts off: %.0f seen\n",
			stalls);
}

static void print_setting(struct hb *hb, const char *key,
			  const struct hb_tune_model *m,
			  const struct hb_tune_setting *s)
{
	double seen = hb_tune_seen(m->data, s);
	struct hb_out *out = &hb->out;

	if (out->json) {
		json_setting(out, key, m, s);
		return;
	}
	fprintf(out->fp, "  %s: interval %s multiplier %u, detects in %s%s\n",
		key, SECONDS(s->interval), s->multiplier, SECONDS(s->detect),
		s->adaptive ? " by adaptive detection, for now" : "");
	fprintf(out->fp,
		"    false alarms: %.0f seen, so no more than %s; the model's unproven guess is %s\n",
		seen, EVERY(hb_tune_upper(seen) / m->data->span),
		EVERY(hb_tune_expected(m, s)));
	text_late(out->fp, m->data, s);
}

static void json_data(struct hb_out *out, const char *name,
		      const struct hb_tune_model *m)
{
	const struct hb_tune_data *d = m->data;

	hb_out_str(out, "name", NULL, name);
	hb_out_uint(out, "beats", NULL, to_uint(d->beats));
	hb_out_uint(out, "span_ns", NULL, to_ns(d->span));
	hb_out_uint(out, "lost", NULL, to_uint(d->lost));
	hb_out_uint(out, "bursts", NULL, to_uint(d->bursts));
	hb_out_uint(out, "longest_burst", NULL, d->longest);
	hb_out_uint(out, "mistakes", NULL, to_uint(d->mistakes + d->outages));
	hb_out_uint(out, "outages", NULL, to_uint(d->outages));
	hb_out_uint(out, "outage_max_ns", NULL, to_ns(d->outage_max));
	hb_out_uint(out, "loss_ppb", NULL, m->bound ? 0 : m->loss * 1e9);
	hb_out_uint(out, "loss_again_ppb", NULL, m->again * 1e9);
	hb_out_uint(out, "gap_max_ns", NULL, to_ns(d->gap.max));
	hb_out_uint(out, "delays", NULL,
		    to_uint(hb_tune_hist_tail(&d->delay, 0)));
	hb_out_uint(out, "late_max_ns", NULL, to_ns(d->late.max));
}

static void text_data(FILE *fp, const struct hb_tune_model *m)
{
	const struct hb_tune_data *d = m->data;

	fprintf(fp, "  rests on %.0f beats in %s, %.0f lost", d->beats,
		SECONDS(d->span), d->lost);
	if (m->bound)
		fprintf(fp, ", so fewer than 3/%.0f", d->beats);
	else
		fprintf(fp, " in %.0f bursts of up to %u%s", d->bursts,
			d->longest, d->longest == HB_BURST_MAX ? " or more" :
								 "");
	fprintf(fp, ", %.0f false alarms\n"
		"  loses %.3g %%, and %.3g %% after a loss; gaps of up to %s, %.0f longer than losses explain; late by up to %s\n",
		d->mistakes, 100 * m->loss, 100 * m->again, SECONDS(d->gap.max),
		hb_tune_hist_tail(&d->delay, 0), SECONDS(d->late.max));
}

/* The kernel refuses a timing that does not fit the bounds of adaptive
 * detection, so the command sets those back to their defaults.
 */
static const char *bounds_for(const struct hb_rec *peer,
			      const struct hb_tune_setting *s)
{
	if (peer->tb[HB_A_PEER_FLOOR_US] &&
	    (hb_uint(peer, HB_A_PEER_FLOOR_US) / 1e6 < s->interval ||
	     hb_uint(peer, HB_A_PEER_CEILING_US) / 1e6 < s->detect))
		return " floor 0s ceiling 0s";
	return "";
}

/* A lease has its own time, whatever the multiplier is. */
static void text_lease(FILE *fp, const struct hb_rec *group,
		       const struct hb_tune_setting *s)
{
	double lease = hb_uint(group, HB_A_GROUP_LEASE_TIME_US) / 1e6;

	fprintf(fp,
		"  group %s limits the interval; its leases survive outages below %s",
		HB_ATTR(group, HB_A_GROUP_NAME),
		SECONDS(fmax(lease - 3 * s->interval, 0)));
	if (lease + 1 / NS < s->detect + 2 * s->interval)
		fprintf(fp, ", and as long as this peer with LeaseTime=%s",
			SECONDS(s->detect + 2 * s->interval));
	putc('\n', fp);
}

static __u64 interval_us(const struct hb_tune_setting *s)
{
	return to_uint(s->interval * 1e6 + 0.5);
}

static bool changes(const struct hb_tune_advice *a)
{
	return !a->too_early &&
	       (a->now.adaptive || a->now.multiplier != a->best.multiplier ||
		interval_us(&a->now) != interval_us(&a->best));
}

/* The default of LeaseTime follows the timing in the file. The kernel does not
 * know whether the file names a LeaseTime.
 */
static void print_leases(struct hb *hb, const struct hb_tune_advice *a)
{
	__u64 to = hb_lease_default_us(interval_us(&a->best),
				       a->best.multiplier), from;
	struct hb_out *out = &hb->out;

	hb_out_array(out, "groups");
	hb_for_each(group, hb->groups.list.v, hb->groups.list.n) {
		from = hb_tune_lease_us(&hb->groups, *group, a->peer);
		if (from && out->json) {
			hb_out_obj(out, NULL);
			hb_out_str(out, "name", NULL,
				   hb_str(*group, HB_A_GROUP_NAME));
			hb_out_uint(out, "lease_time_us", NULL, from);
			hb_out_uint(out, "default_lease_time_us", NULL, to);
			hb_out_obj_end(out);
		} else if (from && from != to && changes(a)) {
			fprintf(out->fp,
				"  write LeaseTime=%s to [Group %s] if it has none, or the new values in the file make it %s\n",
				HB_FMT(fmt_setting, from),
				HB_ATTR(*group, HB_A_GROUP_NAME),
				HB_FMT(fmt_setting, to));
		}
	}
	hb_out_array_end(out);
}

/* The command that sets the proposal, and the same for the cluster file */
static void text_command(FILE *fp, const struct hb_tune_advice *a)
{
	const char *name = HB_ATTR(a->peer, HB_A_PEER_NAME);
	const char *interval = HB_FMT(fmt_setting, interval_us(&a->best));
	const char *bounds = bounds_for(a->peer, &a->best);

	if (a->too_early)
		fprintf(fp,
			"# %s: keep the setting for now, and ask again when a day has been seen.\n",
			name);
	else if (!changes(a))
		fprintf(fp, "# %s has the best setting.\n", name);
	else if (a->profile)
		fprintf(fp, "hbctl peer set %s profile %s%s\n", name,
			a->profile, bounds);
	else
		fprintf(fp, "hbctl peer set %s interval %s multiplier %u%s\n",
			name, interval, a->best.multiplier, bounds);
	fprintf(fp, "  detects a failure in %s", SECONDS(a->best.detect));
	if (changes(a) && a->profile)
		fprintf(fp, "; in the cluster file: Profile=%s", a->profile);
	else if (changes(a))
		fprintf(fp, "; in the cluster file: Interval=%s Multiplier=%u",
			interval, a->best.multiplier);
	putc('\n', fp);
}

/* One long pause can decide the advice, although it has raised no alarm. */
static void text_causes(FILE *fp, const struct hb_tune_data *d)
{
	static const char *const words[] = { "  rests on: ", "; " };
	bool more = false;

	if (hb_tune_hist_tail(&d->delay, 0)) {
		fprintf(fp, "%sa pause of %s between two heartbeats",
			words[more], SECONDS(d->delay.max));
		more = true;
	}
	if (d->late.max > d->interval) {
		fprintf(fp, "%sa pause of %s on this node", words[more],
			SECONDS(d->late.max));
		more = true;
	}
	if (d->longest) {
		fprintf(fp, "%sa loss of %u%s in a row", words[more],
			d->longest,
			d->longest == HB_BURST_MAX ? " or more" : "");
		more = true;
	}
	if (more)
		putc('\n', fp);
}

static void text_evidence(FILE *fp, const struct hb_tune_advice *a)
{
	const struct hb_tune_data *d = a->model.data;
	double seen = hb_tune_seen(d, &a->best);

	fprintf(fp,
		"  seen: %.0f heartbeats in %s, %.0f lost; false alarms: %.0f\n",
		d->beats, SECONDS(d->span), d->lost, d->mistakes);
	text_causes(fp, d);
	if (d->outages)
		fprintf(fp,
			"  outages: %.0f of up to %s; hb should report them, so they do not count as false alarms\n",
			d->outages, SECONDS(d->outage_max));
	if (seen >= 0.5)
		fprintf(fp,
			"  this setting would have raised up to %.0f false alarms, or %s\n",
			seen, EVERY(seen / d->span));
	else if (a->best.interval < 0.999 * d->interval)
		fprintf(fp,
			"  this interval is untried: heartbeats every %s cannot show shorter outages\n",
			SECONDS(d->interval));
	else
		fprintf(fp,
			"  this setting would have raised none, which only shows that they are rarer than %s\n",
			EVERY(hb_tune_upper(0) / d->span));
}

void hb_tune_print(struct hb *hb, const struct hb_tune_advice *a)
{
	struct hb_out *out = &hb->out;

	hb_out_obj(out, NULL);
	if (out->json) {
		json_data(out, hb_str(a->peer, HB_A_PEER_NAME), &a->model);
	} else {
		text_command(out->fp, a);
		text_evidence(out->fp, a);
		if (a->group)
			text_lease(out->fp, a->group, &a->best);
	}
	print_leases(hb, a);
	if (!out->json && !(hb->opts.given & HB_OPT_DETAILS))
		return;
	if (!out->json)
		text_data(out->fp, &a->model);
	print_setting(hb, "present", &a->model, &a->now);
	print_setting(hb, "proposed", &a->model, &a->best);
	hb_out_obj_end(out);
}
