// SPDX-License-Identifier: GPL-2.0
/* compare [SEEDS [FIRST]]: does the forecast name the holder that the module's
 * rules elect? Each seed draws a group and lets it settle. A member that hears
 * all others then foresees the holder without some members. These die, or begin
 * a maintenance.
 */
#include <stdlib.h>

#include "answers.h"

#define SETTLE_MS	1500
#define WATCH_MS	(2 * LEASE_MS)

static struct {
	unsigned int same, other, nobody;
} outcomes;

static unsigned int below(unsigned int n)
{
	return (unsigned int)random() % n;
}

static void machine_draw(struct machine *m, unsigned int list, int rank)
{
	static const enum hb_candidacy faults[] = {
		HB_CANDIDACY_SERVICE, HB_CANDIDACY_NO_LINK,
		HB_CANDIDACY_MAINTENANCE,
	};

	m->list = list;
	m->rank = below(4) ? rank : 0;
	m->candidacy = below(6) ? HB_CANDIDACY_CANDIDATE : faults[below(3)];
	m->demoted = !below(6);
	m->yields = !below(8);
}

/* The observer hears all others. It has the longer list, if there are two. */
static void group_draw(int n, int observer)
{
	int leaver = (observer + 1 + (int)below(n - 1)) % n, rank[NODES];
	bool alone = n == 2 && below(2), changes = n > 3 && !below(3);
	bool disturbed = !below(3);

	for (int i = 0; i < n; i++) {
		int other = (int)below(i + 1);

		rank[i] = other < i ? rank[other] : 0;
		rank[other] = i + 1;
	}
	for (int i = 0; i < n; i++) {
		machine_draw(&machines[i], BIT(n) - 1, rank[i]);
		machines[i].alone = alone;
		if (changes && i != observer && i != leaver && below(2))
			machines[i].list &= ~BIT(leaver);
		for (int j = 0; disturbed && j < i; j++) {
			bool cut = i != observer && j != observer && !below(5);
			bool far = !below(n > 2 ? 8 : 2);

			machines[i].cut |= cut << j;
			machines[j].cut |= cut << i;
			machines[i].far |= far << j;
			machines[j].far |= far << i;
		}
		cluster_boot(i);
	}
}

static int settle(void)
{
	cluster_run(SETTLE_MS);
	return cluster_run(WATCH_MS);
}

static void group_print(const struct machine *all, int n)
{
	for (int i = 0; i < n; i++)
		printf("#   %d: list %#x rank %u candidacy %u demoted %d yields %d cut %#x far %#x\n",
		       i, all[i].list, all[i].rank, all[i].candidacy,
		       all[i].demoted, all[i].yields, all[i].cut, all[i].far);
}

static bool agree(unsigned int seed)
{
	struct machine drawn[NODES];
	int n, observer, rebooted, before, foreseen, elected;
	struct hb_forecast f;
	unsigned int lost;
	bool dies;

	srandom(seed);
	n = 2 + (int)below(NODES - 1);
	observer = (int)below(n);
	cluster_reset();
	group_draw(n, observer);
	cluster_skip_wait();
	before = settle();
	rebooted = below(4) ? NO_NODE : (int)below(n);
	if (rebooted != NO_NODE) {
		cluster_boot(rebooted);
		before = settle();
	}
	lost = BIT(before == NO_NODE || !below(4) ? (int)below(n) : before);
	lost |= below(3) ? 0 : BIT(below(n));
	dies = below(4);

	forecast_read(&f, observer);
	memcpy(drawn, machines, sizeof(drawn));
	for (int i = 0; i < n; i++) {
		if (lost & BIT(i) && dies) {
			machines[i].list = 0;
		} else if (lost & BIT(i)) {
			machines[i].candidacy = HB_CANDIDACY_MAINTENANCE;
			f.v[i].can_hold = false;
		}
	}
	foreseen = hb_forecast_holder(&f, dies ? lost : 0);
	answers_free();
	elected = settle();
	outcomes.nobody += elected == NO_NODE;
	outcomes.same += elected != NO_NODE && elected == before;
	outcomes.other += elected != NO_NODE && elected != before;
	/* Nobody tells whether it hears a member that waits, so that is doubt. */
	if (foreseen == elected ||
	    (foreseen == NO_NODE && rebooted != NO_NODE &&
	     drawn[rebooted].cut | drawn[rebooted].far))
		return true;
	printf("# seed %u: %d holds, %d has rebooted, and %#x %s. %d foresees %d, but %d is elected.\n",
	       seed, before, rebooted, lost, dies ? "die" : "begin a maintenance",
	       observer, foreseen, elected);
	group_print(drawn, n);
	return false;
}

int main(int argc, char **argv)
{
	unsigned int seeds = argc > 1 ? strtoul(argv[1], NULL, 10) : 2000;
	unsigned int first = argc > 2 ? strtoul(argv[2], NULL, 10) : 1;
	unsigned int wrong = 0;

	for (unsigned int seed = first; seed < first + seeds; seed++)
		wrong += !agree(seed);
	printf("# %u groups: %u keep their holder, %u get another one, %u none; %u wrong forecasts\n",
	       seeds, outcomes.same, outcomes.other, outcomes.nobody, wrong);
	printf("%sok - the forecast agrees with the rules\n",
	       wrong ? "not " : "");
	return !!wrong;
}
