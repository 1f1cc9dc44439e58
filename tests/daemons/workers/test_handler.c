// SPDX-License-Identifier: GPL-2.0
/* Which handler gets the next free place. The test is the starter. */
// Links: cli/workers/handler.c common/base/helper.c cli/workers/table.c cli/workers/timers.c
// Links: cli/workers/rules.c cli/workers/view.c common/base/array.c common/base/clock.c
// Links: common/base/message.c common/base/text.c common/base/typed.c
#include <string.h>
#include <sys/socket.h>

#include "cli/workers/workers.h"
#include "tests/daemons/check.h"

static struct workers ws;
static int starter;
static struct order order;

static void begin(void)
{
	int fds[2];

	table_init(&ws);
	CHECK(!socketpair(AF_UNIX, SOCK_SEQPACKET, 0, fds));
	ws.starter.sk = fds[0];
	starter = fds[1];
}

static struct hb_entry *entry_of(int number)
{
	char name[16];

	snprintf(name, sizeof(name), "%d", number);
	return entry_find(&ws, name) ?: entry_add(&ws, name);
}

static void tell(int number, enum worker_state state)
{
	const struct worker_verdict verdict = { state };
	struct hb_entry *e = entry_of(number);
	struct notice *notice;

	notice_add(e, &verdict);
	STAILQ_FOREACH(notice, &e->notices, link)
		notice->is_printed = true;
	handler_queue(&ws, e);
}

static bool any_starts(void)
{
	handlers_start(&ws);
	return recv(starter, &order, sizeof(order), MSG_DONTWAIT) > 0;
}

static bool starts(int number, enum worker_state state)
{
	return any_starts() && order.verdict.state == state &&
	       entry_find(&ws, order.name) == entry_of(number);
}

static void end(unsigned int place, bool is_good)
{
	const struct result result = { place, is_good };

	hb_helper_send(starter, &result, sizeof(result));
	CHECK(!handlers_reap(&ws));
}

static void pause_skip(int number)
{
	CHECK(entry_of(number)->retry_ns);
	entry_of(number)->retry_ns = 0;
	handler_queue(&ws, entry_of(number));
}

TEST(a_slow_handler_skips_states_but_no_loss)
{
	begin();
	tell(1, WORKER_READY);
	CHECK(starts(1, WORKER_READY));
	for (int i = 0; i < 6; i++)
		tell(1, WORKER_PAUSED + i % 2);
	tell(1, WORKER_READY);
	tell(1, WORKER_PAUSED);
	CHECK(!any_starts());
	for (int i = 0; i < 4; i++) {
		end(0, true);
		CHECK(starts(1, i < 3 ? WORKER_LOST : WORKER_PAUSED));
	}
	end(0, true);
	CHECK(!any_starts());
}

TEST(a_loss_gets_the_next_place)
{
	begin();
	for (int i = 0; i < 200; i++)
		tell(i, WORKER_READY);
	for (int i = 0; i < HANDLERS_MAX; i++)
		CHECK(starts(i, WORKER_READY));
	tell(150, WORKER_LOST);
	CHECK(!any_starts());
	end(7, true);
	CHECK(starts(150, WORKER_LOST));
	/* It holds nobody else up, and comes first again after a failure. */
	end(8, true);
	CHECK(starts(HANDLERS_MAX, WORKER_READY));
	end(7, false);
	CHECK(starts(HANDLERS_MAX + 1, WORKER_READY));
	pause_skip(150);
	end(9, true);
	CHECK(starts(150, WORKER_LOST));
}

TEST(a_loss_does_not_wait_for_the_pause_of_another_state)
{
	begin();
	tell(1, WORKER_PAUSED);
	CHECK(starts(1, WORKER_PAUSED));
	end(0, false);
	tell(1, WORKER_READY);
	CHECK(!any_starts());
	tell(1, WORKER_LOST);
	CHECK(starts(1, WORKER_LOST));
	end(0, false);
	tell(1, WORKER_READY);
	tell(1, WORKER_LOST);
	CHECK(!any_starts());
}

TEST(failing_losses_leave_places_to_others)
{
	begin();
	for (int i = 0; i < 100; i++) {
		tell(i, WORKER_LOST);
		CHECK(starts(i, WORKER_LOST));
		end(0, false);
	}
	for (int i = 0; i < 100; i++)
		pause_skip(i);
	tell(100, WORKER_READY);
	tell(101, WORKER_LOST);
	CHECK(starts(101, WORKER_LOST));
	for (int i = 0; i < HANDLERS_MAX / 2; i++)
		CHECK(starts(i, WORKER_LOST));
	CHECK(starts(100, WORKER_READY));
	CHECK(starts(HANDLERS_MAX / 2, WORKER_LOST));
}
