// SPDX-License-Identifier: GPL-2.0
/* Connect to systemd, and subscribe to its changes. */
#include <stdlib.h>
#include <string.h>

#include "base/message.h"
#include "runtime/systemd.h"

#define LOCAL	"org.freedesktop.DBus.Local"

int systemd_expect(sd_bus_message *reply, void *, sd_bus_error *)
{
	int err = sd_bus_message_get_errno(reply);

	if (err)
		exit(hb_fail(HB_EXIT_KERNEL, "systemd: %s", strerror(err)));
	return 0;
}

static int on_end(sd_bus_message *, void *, sd_bus_error *)
{
	exit(hb_fail(HB_EXIT_KERNEL, "D-Bus has ended"));
}

/* systemd announces a reload twice, and answers only after the reload. */
static int on_change(sd_bus_message *msg, void *data, sd_bus_error *)
{
	const struct systemd *systemd = data;
	int begins = 0;

	sd_bus_message_read(msg, "b", &begins);
	if (!begins)
		systemd->changed(systemd->data);
	return 0;
}

static int on_subscribed(sd_bus_message *reply, void *data, sd_bus_error *error)
{
	systemd_expect(reply, NULL, error);
	return on_change(reply, data, error);
}

static int change_match(struct systemd *systemd, const char *name)
{
	return sd_bus_match_signal_async(systemd->bus, NULL, SYSTEMD,
					 SYSTEMD_OBJECT, SYSTEMD_MANAGER, name,
					 on_change, systemd_expect, systemd);
}

int systemd_open(struct systemd *systemd, sd_event *loop)
{
	int err = sd_bus_open_system(&systemd->bus);

	/* systemd answers nothing during a reload, which has no time limit. */
	if (err >= 0)
		err = sd_bus_set_method_call_timeout(systemd->bus, UINT64_MAX);
	if (err >= 0)
		err = sd_bus_attach_event(systemd->bus, loop, 0);
	if (err >= 0)
		err = sd_bus_match_signal_async(systemd->bus, NULL, LOCAL, NULL,
						LOCAL, "Disconnected", on_end,
						NULL, NULL);
	if (err >= 0)
		err = change_match(systemd, "Reloading");
	if (err >= 0 && systemd->unit_files)
		err = change_match(systemd, "UnitFilesChanged");
	return err < 0 ? err :
	       systemd_call(systemd, "Subscribe", on_subscribed, systemd, "");
}
