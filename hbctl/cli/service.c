// SPDX-License-Identifier: GPL-2.0
/* Services: those of all nodes are shown, those of this node can be changed. */
#include <errno.h>
#include <fcntl.h>
#include <stdint.h>
#include <string.h>
#include <unistd.h>

#include "base/parse.h"
#include "cli/losses.h"
#include "libhb/libhb.h"
#include "print/fmt.h"
#include "state/services.h"

#define HIDDEN \
	"module hb is loaded, but /dev/hb/service is hidden here; give the container this device, or remove PrivateDevices= from the unit"
#define FORBIDDEN \
	"this process may not open /dev/hb/service; allow the device for the container, or with DeviceAllow= in the unit"

static const struct hb_field columns[] = {
	{ HB_A_SERVICE_NAME, "SERVICE" },
	{ HB_A_SERVICE_NODE, "NODE" },
	{ HB_A_SERVICE_STATE, "STATE" },
	{ HB_A_SERVICE_SINCE_NS, "FOR" },
	{ HB_A_SERVICE_REASON, "", HB_FIELD_NOTE },
	{ }
};

/* Move the services with this name to the front, in their order. */
static int services_pick(struct hb_list *list, const char *name, size_t *n)
{
	const char *was, *is = "";
	struct hb_rec *service;
	struct hb_guess guess;
	size_t i;

	*n = 0;
	hb_guess_start(&guess, name);
	for (i = 0; i < list->n; i++) {
		service = list->v[i];
		was = is;
		is = hb_str(service, HB_A_SERVICE_NAME);
		if (strcmp(is, was) != 0)
			hb_guess_try(&guess, is);
		if (strcmp(is, name) != 0)
			continue;
		list->v[i] = list->v[*n];
		list->v[(*n)++] = service;
	}
	if (*n)
		return 0;
	hb_guess_fail(&guess, "service");
	return HB_EXIT_NOSUCH;
}

/* [SERVICE] */
int hb_service_show(struct hb *hb, int argc, char **argv)
{
	int code = hb_read(hb, HB_SERVICES, "service show", NULL);
	struct hb_list picked = hb->services;

	if (!code && argc)
		code = services_pick(&hb->services, argv[0], &picked.n);
	hb->out.style = hb->opts.given & HB_OPT_DETAILS ? HB_STYLE_BLOCK :
							  HB_STYLE_TABLE;
	if (!code)
		hb_out_list(&hb->out, NULL, &picked, columns);
	return code;
}

/* A state that a service can have; the states before "up" are for events. */
int hb_service_word(const char *word, __u64 *state)
{
	const struct hb_set *set = hb_operations[HB_CMD_SERVICE_GET].set;
	const struct hb_names states = {
		"state", HB_SERVICE_STATE_UNKNOWN - HB_SERVICE_STATE_UP + 1,
		set->attrs[HB_A_SERVICE_STATE].names->v + HB_SERVICE_STATE_UP,
	};
	int code = hb_enum_word(&states, word, state);

	*state += HB_SERVICE_STATE_UP;
	return code;
}

/* Each word goes straight into the request, which an error leaves unsent. */
static int put_word(const struct hb_param *param, char *text, void *conn)
{
	unsigned int attr = (uintptr_t)param->arg;
	char unit[HB_UNIT_MAX + 1] = "";
	__u64 val = 0;
	int code;

	if (attr == HB_A_SERVICE_UNIT) {
		code = hb_param_check(param, text, hb_parse_unit(text, unit));
		hb_put_str(conn, attr, unit);
		return code;
	}
	if (attr == HB_A_SERVICE_STATE)
		code = hb_service_word(text, &val);
	else if (attr == HB_A_SERVICE_USER)
		code = hb_service_user(NULL, text, &val);
	else
		code = hb_param_ns(param, text, &val);
	hb_put_uint(conn, attr,
		    attr == HB_A_SERVICE_DETECT_US ? val / 1000 : val);
	return code;
}

/* NOLINTBEGIN(performance-no-int-to-ptr): the pointer only carries a number */
#define WORD(name, attr) \
	{ name, put_word, 0, HB_PARAM_REPEATS, (void *)HB_A_SERVICE_##attr }

static const struct hb_param set_words[] = { WORD("state", STATE), { } };
static const struct hb_param add_words[] = {
	WORD("state", STATE), WORD("user", USER), WORD("detect", DETECT_US),
	WORD("unit", UNIT), { }
};

/* NOLINTEND(performance-no-int-to-ptr) */

static int change(struct hb *hb, unsigned int cmd, const char *verb, int argc,
		  char **argv)
{
	const struct hb_param *words = cmd == HB_CMD_SERVICE_NEW ? add_words :
								   set_words;
	int code;

	hb_request(hb->conn, cmd);
	hb_put_str(hb->conn, HB_A_SERVICE_NAME, argv[0]);
	code = hb_params_parse(words, argc - 1, argv + 1, hb->conn, NULL) ?:
	       hb_request_send(hb->conn, NULL, verb, argv[0]);
	if (!code)
		hb_request_warn(hb->conn, verb);
	return code;
}

int hb_service_add(struct hb *hb, int argc, char **argv)
{
	return change(hb, HB_CMD_SERVICE_NEW, "service add", argc, argv);
}

int hb_service_set(struct hb *hb, int argc, char **argv)
{
	struct hb_symptoms losses = { };

	if (argc > 1 && strcasecmp(argv[argc - 1], "up") != 0)
		losses = hb_losses_foresee(hb, HB_STEP_SERVICE, argv[0]);
	return hb_losses_warn(&losses, change(hb, HB_CMD_SERVICE_SET,
					      "service set", argc, argv));
}

int hb_service_del(struct hb *hb, int argc, char **argv)
{
	struct hb_symptoms losses = hb_losses_foresee(hb, HB_STEP_SERVICE,
						      argv[0]);

	return hb_losses_warn(&losses, change(hb, HB_CMD_SERVICE_DEL,
					      "service del", argc, argv));
}

/* The device serves the network namespace of the caller. */
static bool is_without_hb(void)
{
	struct hb_conn *conn = hb_need(hb_open());
	struct hb_list node = { }, services = { };
	bool without;

	hb_request(conn, HB_CMD_NODE_GET);
	without = !hb_send(conn, &node) && node.n &&
		  !node.v[0]->tb[HB_A_NODE_NAME] &&
		  !hb_services_read(conn, "service run", &services) &&
		  !services.n;
	hb_list_free(&services);
	hb_list_free(&node);
	hb_close(conn);
	return without;
}

static int run_fail(const char *service, int err)
{
	static const struct {
		int err, code;
		const char *text;
	} reasons[] = {
		{ ENOPKG, HB_EXIT_ABSENT, "module hb is not loaded" },
		{ ENODEV, HB_EXIT_ABSENT, HIDDEN },
		{ EPERM, HB_EXIT_KERNEL, FORBIDDEN },
		{ ENOENT, HB_EXIT_NOSUCH, "this node has no such service" },
		{ EACCES, HB_EXIT_PERM, "the service belongs to another user" },
		{ EBUSY, HB_EXIT_KERNEL, "another process reports for it" },
		{ EAGAIN, HB_EXIT_KERNEL, "too many starts; wait a second" },
	};
	size_t i;

	if ((err == ENOENT || err == EACCES) && is_without_hb())
		return hb_fail(err == ENOENT ? HB_EXIT_NOSUCH : HB_EXIT_PERM,
			       "service run %s: hb is not set up in this network namespace; start it, or give the container or the unit the network of the host",
			       service);
	for (i = 0; i < ARRAY_SIZE(reasons); i++) {
		if (reasons[i].err == err)
			return hb_fail(reasons[i].code, "service run %s: %s",
				       service, reasons[i].text);
	}
	return hb_fail(HB_EXIT_KERNEL, "service run %s: %s", service,
		       strerror(err));
}

/* SERVICE COMMAND...: the command keeps the descriptor, and so the service. */
int hb_service_run(struct hb *, int, char **argv)
{
	int fd = hb_service_open(argv[0]);

	if (fd < 0)
		return run_fail(argv[0], -fd);
	fcntl(fd, F_SETFD, 0);
	execvp(argv[1], argv + 1);
	return hb_fail(HB_EXIT_KERNEL, "%s: %s", argv[1], strerror(errno));
}
