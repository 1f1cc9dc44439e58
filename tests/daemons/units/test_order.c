// SPDX-License-Identifier: GPL-2.0
/* The order in which hb-units asks systemd. The test is D-Bus and the kernel. */
// Links: daemons/units/main.c daemons/units/rules.c common/runtime/systemd.c common/base/array.c
// Links: common/base/message.c common/base/text.c common/base/typed.c libhb/rec.c
// Links: tests/daemons/played/loop.c -lnl-3 -lsystemd -Wl,--wrap=hb_list_free
#include <stdarg.h>

#include "daemons/units/run.h"
#include "runtime/systemd.h"
#include "state/services.h"
#include "tests/daemons/check.h"
#include "tests/daemons/played/loop.h"
#include "tests/daemons/played/records.h"

/* @trace has the calls since the last answer, and @handler is of the last one. */
static struct {
	char trace[256];
	sd_bus_message_handler_t handler;
	void *data;
	uint64_t timeout_us;
} t;

static int trace(const char *word)
{
	return sprintf(strchr(t.trace, 0), " %s", word);
}

/* NOLINTBEGIN(misc-unused-parameters) */

int sd_bus_call_method_async(sd_bus *bus, sd_bus_slot **slot, const char *to, const char *path,
			     const char *interface, const char *member,
			     sd_bus_message_handler_t handler, void *data, const char *types, ...)
{
	t.handler = handler;
	t.data = data;
	return trace(member);
}

int sd_bus_match_signal_async(sd_bus *bus, sd_bus_slot **slot, const char *from,
			      const char *path, const char *interface, const char *member,
			      sd_bus_message_handler_t handler,
			      sd_bus_message_handler_t installed, void *data)
{
	return trace(member);
}

/* An answer has a name, or nothing. */
int sd_bus_message_read(sd_bus_message *message, const char *types, ...)
{
	va_list args;

	va_start(args, types);
	if (*types == 'v' && *va_arg(args, const char *) == 's')
		*va_arg(args, const char **) = "a.service";
	va_end(args);
	return 0;
}

int sd_bus_set_method_call_timeout(sd_bus *bus, uint64_t us)
{
	t.timeout_us = us;
	return 0;
}

int hb_services_read_of(struct hb_conn *conn, const char *verb, const char *const *nodes,
			size_t n, struct hb_list *list)
{
	static struct hb_rec *v[2];

	CHECK(n == 1 && !**nodes);
	v[0] = rec_named(HB_A_SERVICE_UNIT, "a.service");
	v[1] = rec_named(HB_A_SERVICE_UNIT, "b.service");
	*list = (struct hb_list){ v, 2 };
	return trace("list") < 0;
}

int sd_bus_open_system(sd_bus **bus) { return 0; }
int sd_bus_attach_event(sd_bus *bus, sd_event *loop, int priority) { return 0; }
int sd_bus_message_get_errno(sd_bus_message *message) { return 0; }
int sd_bus_message_enter_container(sd_bus_message *message, char type,
				   const char *contents) { return 0; }
int runs_round(struct runs *all) { return 0; }
void runs_reloaded(struct runs *all) { }
void runs_stop(struct runs *all) { }
void __wrap_hb_list_free(struct hb_list *list) { }
bool hb_service_is_down(const struct hb_rec *service) { return false; }
void hb_request(struct hb_conn *conn, unsigned int cmd) { }
void hb_put_str(struct hb_conn *conn, unsigned int attr, const char *val) { }
void hb_put_uint(struct hb_conn *conn, unsigned int attr, __u64 val) { }
int hb_send(struct hb_conn *conn, struct hb_list *reply) { return 0; }
const struct hb_error *hb_error(const struct hb_conn *conn) { return NULL; }
struct hb_rec *hb_event_rec(const struct hb_event *event) { return NULL; }
int hb_request_fail_at(const struct hb_place *at, struct hb_conn *conn, const char *verb,
		       const char *name) { return 1; }

/* NOLINTEND(misc-unused-parameters) */

static bool answer_causes(const char *calls)
{
	*t.trace = 0;
	t.handler(NULL, t.data, NULL);
	played_pass(0);
	return !strcmp(t.trace, calls);
}

/* A change between a reading and its subscription would be lost. */
TEST(each_subscription_comes_before_its_reading_and_one_unit_after_the_other)
{
	CHECK(!daemon_entry(1, (char *[]){ "hb-units", NULL }));
	played_pass(0);
	CHECK(!strcmp(t.trace, " Disconnected Reloading Subscribe"));
	CHECK(t.timeout_us == UINT64_MAX && answer_causes(" list Get"));
	CHECK(answer_causes(" PropertiesChanged Ref GetAll") && answer_causes(" Get"));
	/* A new list would free the unit that an open call is about. */
	played_ops()->event(&played_daemon, NULL);
	daemon_wake(&played_daemon);
	CHECK(answer_causes(" PropertiesChanged Ref GetAll") && answer_causes(" list Get"));
}
