// SPDX-License-Identifier: GPL-2.0
/* Replays traces against each rule, with a death after each heartbeat, and
 * prints a line for each kind of trouble. README.md has the options.
 */
#include <err.h>
#include <glob.h>
#include <unistd.h>

#include "observer.h"

/* A later death could outlast the trace. */
#define TAIL_NS		(1500 * MS)
#define STEP_NS		(MS / 10)

static const char *const names[RULES] = {
	"hb", "member", "capped", "plain", "drained",
};

static struct {
	bool adaptive;
	bool json;
	bool lossy;
	u64 multiplier;
} options;

/* The traces of one trouble */
struct kind {
	char name[64];
	struct trace *traces;
	size_t n;
};

struct result {
	unsigned int alarms;
	u64 *times;
	size_t n;
};

static void replay_trace(struct observer *o, struct result *r, bool deaths)
{
	const struct trace *t = o->trace;
	const struct beat *b, *last = t->beats + t->n_beats - 1;

	for (b = t->beats; b <= last; b++) {
		if (observer_hear(o, b) && b->at >= t->begin)
			r->alarms++;
		if (!deaths || b->at < t->begin || b->at + TAIL_NS > last->at)
			continue;
		r->times = array_grow(r->times, r->n, sizeof(*r->times));
		r->times[r->n++] = observer_verdict(o) - b->at;
	}
}

static struct result replay(const struct kind *kind, enum rule rule,
			    u64 detect_ns, bool deaths)
{
	struct result result = {};

	for (size_t i = 0; i < kind->n; i++) {
		struct observer o = {
			.trace = &kind->traces[i],
			.rule = rule,
			.adaptive = options.adaptive,
			.detect_ns = detect_ns,
		};

		replay_trace(&o, &result, deaths);
	}
	return result;
}

/* The shortest timeout that raises no false alarm */
static u64 hindsight_ns(const struct kind *kind, enum rule rule)
{
	u64 low = 1, high = 3600000 * MS / STEP_NS, middle;

	while (low < high) {
		middle = (low + high) / 2;
		if (replay(kind, rule, middle * STEP_NS, false).alarms)
			low = middle + 1;
		else
			high = middle;
	}
	return low * STEP_NS;
}

/* The default is a short timeout, which the stalls often exceed. */
static u64 detect_ns(const struct kind *kind, enum rule rule)
{
	u64 interval = kind->traces[0].interval_ns;

	if (rule >= RULE_PLAIN)
		return hindsight_ns(kind, rule);
	if (options.multiplier)
		return options.multiplier * interval;
	return (interval < 10 * MS ? 3 : 4) * interval;
}

static int compare_times(const void *a, const void *b)
{
	return (*(u64 *)a > *(u64 *)b) - (*(u64 *)a < *(u64 *)b);
}

static u64 seconds(const struct kind *kind)
{
	const struct trace *t;
	u64 ns = 0;

	for (t = kind->traces; t < kind->traces + kind->n; t++)
		ns += max(t->beats[t->n_beats - 1].at, t->begin) - t->begin;
	return (ns + NSEC_PER_SEC / 2) / NSEC_PER_SEC;
}

static void print_cell(const struct kind *kind, enum rule rule)
{
	struct result r = replay(kind, rule, detect_ns(kind, rule), true);
	double median, longest;
	size_t middle;

	if (!r.n)
		errx(2, "%s: the traces are too short", kind->name);
	qsort(r.times, r.n, sizeof(*r.times), compare_times);
	middle = r.n / 2;
	median = (double)r.times[middle] / MS;
	longest = (double)r.times[r.n - 1] / MS;
	if (options.json)
		printf(", \"%s\": [%u, %.1f, %.1f]", names[rule], r.alarms,
		       median, longest);
	else
		printf("%6u /%5.0f /%5.0f", r.alarms, median, longest);
	free(r.times);
}

static void print_kind(const struct kind *kind)
{
	if (options.json) {
		printf("{\"figure\": \"replay\", \"kind\": \"%s\", ",
		       kind->name);
		printf("\"seconds\": %llu, \"lossy\": %d, \"adaptive\": %d",
		       seconds(kind), options.lossy, options.adaptive);
	} else {
		printf("%-18s%4llu", kind->name, seconds(kind));
	}
	for (enum rule rule = 0; rule < RULES; rule++)
		print_cell(kind, rule);
	puts(options.json ? "}" : "");
}

static void print_head(void)
{
	puts("false alarms / median ms / longest ms");
	printf("%-18s%4s", "", "s");
	for (enum rule rule = 0; rule < RULES; rule++)
		printf("%20s", names[rule]);
	puts("");
}

/* The file loaded-a.xz has what observer a saw of the trouble "loaded". */
static struct kind kind_of(const char *path)
{
	const char *slash = strrchr(path, '/');
	struct kind kind = {};
	size_t len;

	snprintf(kind.name, sizeof(kind.name), "%s", slash ? slash + 1 : path);
	len = strcspn(kind.name, ".\"\\");
	if (len > 2 && kind.name[len - 2] == '-')
		len -= 2;
	kind.name[len] = '\0';
	return kind;
}

static struct kind *kinds;
static size_t n_kinds;

static void add_trace(const char *path)
{
	struct kind new = kind_of(path), *kind = kinds;
	struct trace *t;

	while (kind < kinds + n_kinds && strcmp(kind->name, new.name) != 0)
		kind++;
	if (kind == kinds + n_kinds) {
		kinds = array_grow(kinds, n_kinds, sizeof(*kinds));
		kind = &kinds[n_kinds++];
		*kind = new;
	}
	kind->traces = array_grow(kind->traces, kind->n, sizeof(*t));
	t = &kind->traces[kind->n++];
	trace_read(t, path);
	if (t->interval_ns != kind->traces[0].interval_ns)
		errx(2, "%s: its kind has another interval", path);
	if (options.lossy)
		trace_lose(t);
}

static void add_traces(const char *path)
{
	char pattern[PATH_MAX];
	glob_t found;

	snprintf(pattern, sizeof(pattern), "%s/*.xz", path);
	if (glob(pattern, 0, NULL, &found)) {
		add_trace(path);
		return;
	}
	for (size_t i = 0; i < found.gl_pathc; i++)
		add_trace(found.gl_pathv[i]);
	globfree(&found);
}

static bool read_options(int argc, char **argv)
{
	int option;

	while ((option = getopt(argc, argv, "ajlk:")) != -1) {
		options.adaptive |= option == 'a';
		options.json |= option == 'j';
		options.lossy |= option == 'l';
		if (option == 'k')
			options.multiplier = strtoul(optarg, NULL, 10);
		if (option == '?' || options.multiplier > U8_MAX ||
		    (option == 'k' && !options.multiplier))
			return false;
	}
	return optind < argc;
}

int main(int argc, char **argv)
{
	if (!read_options(argc, argv))
		errx(2, "usage: [-ajl] [-k MULTIPLIER] FOLDER|TRACE...");
	for (int i = optind; i < argc; i++)
		add_traces(argv[i]);
	if (!options.json)
		print_head();
	for (size_t i = 0; i < n_kinds; i++)
		print_kind(&kinds[i]);
	return 0;
}
