/* SPDX-License-Identifier: GPL-2.0 */
/* systemd over D-Bus, in an event loop; see org.freedesktop.systemd1(5). No
 * function waits for an answer. Those that return int return a negative errno
 * after an error. If D-Bus ends, the program ends too.
 */
#ifndef HB_RUNTIME_SYSTEMD_H
#define HB_RUNTIME_SYSTEMD_H

#include <systemd/sd-bus.h>

#define SYSTEMD		"org.freedesktop.systemd1"
#define SYSTEMD_OBJECT	"/org/freedesktop/systemd1"
#define SYSTEMD_MANAGER	SYSTEMD ".Manager"
#define SYSTEMD_PROPERTIES	"org.freedesktop.DBus.Properties"

/**
 * struct systemd - a connection; the caller fills in all but @bus
 * @changed: the subscription has begun, or systemd may know other units now
 * @data: the argument for @changed
 * @unit_files: call @changed also when a unit is enabled or disabled
 * @bus: the connection for other calls
 */
struct systemd {
	void (*changed)(void *data);
	void *data;
	bool unit_files;
	sd_bus *bus;
};

/* -ENOENT means that this machine has no D-Bus. */
int systemd_open(struct systemd *systemd, sd_event *loop);
/* A handler for an answer that ends the program if it is an error */
int systemd_expect(sd_bus_message *reply, void *data, sd_bus_error *error);

/* Call the manager. Then follow a handler, its data, types and values. */
#define systemd_call(systemd, method, ...)				     \
	sd_bus_call_method_async((systemd)->bus, NULL, SYSTEMD,		     \
				 SYSTEMD_OBJECT, SYSTEMD_MANAGER, method,    \
				 __VA_ARGS__)

#endif
