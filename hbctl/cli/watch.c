// SPDX-License-Identifier: GPL-2.0
/* hbctl watch: the whole list of who is alive, again after each change. libhb
 * keeps the list.
 */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <string.h>
#include <unistd.h>
#include <sys/param.h>
#include <sys/socket.h>

#include "base/clock.h"
#include "base/text.h"
#include "cli/cmd.h"
#include "print/fmt.h"

/* Anybody may connect to hb-watch.socket, and must not hold a process idle. */
#define NAME_WAIT_NS	NS_PER_SEC
/* A whole list for each of many deaths would cost the square of their number.
 * So after a list, the next one waits a millisecond for so many entries.
 */
#define ENTRIES_PER_MS	50

/**
 * struct watcher - progress
 * @service: its name, or ""
 * @warning: the last one, or ""
 * @rests_until_ns: no list is printed before this time, or 0
 * @has_room: the reader has taken the last list
 * @has_list: libhb has given a list
 * @owes: the reader has not got the newest list
 */
struct watcher {
	struct hb *hb;
	struct hb_watch *watch;
	const char *service;
	char warning[HB_FMT_SIZE];
	__u64 rests_until_ns;
	bool has_room;
	bool has_list;
	bool owes;
};

static void entry_json(struct hb_out *out, const struct hb_entry *entry)
{
	__u64 number = hb_entry_incarnation(entry);
	const char *address;
	char text[24];

	hb_out_obj(out, NULL);
	hb_out_str(out, "node", NULL, hb_entry_node(entry));
	hb_json_bool(out, "alive", hb_entry_alive(entry));
	hb_out_array(out, "addresses");
	for (size_t i = 0; (address = hb_entry_address(entry, i)); i++)
		hb_out_str(out, NULL, NULL, address);
	hb_out_array_end(out);
	hb_out_str(out, "state", NULL, hb_entry_state(entry));
	hb_out_str(out, "reason", NULL, hb_entry_reason(entry));
	if (hb_entry_blame_id(entry) == HB_BLAME_LOCAL)
		hb_out_str(out, "blame", NULL, "local");
	if (number)
		hb_out_str(out, "incarnation", NULL,
			   hb_fmt_uint(&(struct hb_attr){ .kind = HB_KIND_HEX },
				       number, text, sizeof(text)));
	hb_out_obj_end(out);
}

static void list_json(const struct watcher *w)
{
	struct hb_out *out = &w->hb->out;
	const struct hb_entry *entry;

	hb_out_obj(out, NULL);
	if (*w->service)
		hb_out_str(out, "service", NULL, w->service);
	if (hb_watch_is_partial(w->watch))
		hb_json_bool(out, "partial", true);
	hb_out_array(out, "nodes");
	for (size_t i = 0; (entry = hb_watch_at(w->watch, i)); i++)
		entry_json(out, entry);
	hb_out_array_end(out);
	hb_out_obj_end(out);
	hb_out_line_end(out);
}

static void entry_text(FILE *fp, int width, const struct hb_entry *entry)
{
	const char *address;

	fprintf(fp, "%-*s  %-5s  %-7s  %-11s  0x%016llx ", width,
		hb_entry_node(entry), hb_entry_alive(entry) ? "yes" : "no",
		hb_entry_state(entry), hb_entry_reason(entry),
		(__u64)hb_entry_incarnation(entry));
	for (size_t i = 0; (address = hb_entry_address(entry, i)); i++)
		fprintf(fp, " %s", HB_TEXT(address));
	fputs(hb_entry_blame_id(entry) == HB_BLAME_LOCAL ?
	      "  (blame local)\n" : "\n", fp);
}

/* An empty line ends each list. */
static void list_text(const struct watcher *w)
{
	FILE *fp = w->hb->out.fp;
	const struct hb_entry *entry;
	int width = strlen("NODE");

	for (size_t i = 0; (entry = hb_watch_at(w->watch, i)); i++)
		width = MAX(width, (int)strlen(hb_entry_node(entry)));
	fprintf(fp, "%-*s  %-5s  %-7s  %-11s  %-18s  ADDRESSES%s\n", width,
		"NODE", "ALIVE", "STATE", "REASON", "INCARNATION",
		hb_watch_is_partial(w->watch) ?
		"  (only this node's neighbours in the ring)" : "");
	for (size_t i = 0; (entry = hb_watch_at(w->watch, i)); i++)
		entry_text(fp, width, entry);
	putc('\n', fp);
}

/* Each warning comes once, until its cause has passed. */
static void trouble_tell(struct watcher *w)
{
	char now[sizeof(w->warning)] = "";

	if (hb_watch_trouble(w->watch))
		snprintf(now, sizeof(now), "%s", hb_watch_trouble(w->watch));
	else if (w->has_list && !hb_watch_at(w->watch, 0))
		snprintf(now, sizeof(now),
			 "no node that hb has heard has the service %s",
			 w->service);
	if (*now && strcmp(now, w->warning) != 0)
		hb_warn("%s", now);
	memcpy(w->warning, now, sizeof(now));
}

/* Outdated lists would wait in the buffer of a pipe or a socket. With the
 * smallest buffer, the output is writable only when the reader has caught up.
 */
static void output_narrow(int fd)
{
	fcntl(fd, F_SETPIPE_SZ, 1);
	setsockopt(fd, SOL_SOCKET, SO_SNDBUF, &(int){ 1 }, sizeof(int));
}

static int list_update(struct watcher *w)
{
	int ret = hb_watch_update(w->watch);

	if (ret < 0)
		return hb_request_fail(w->hb->conn, "watch", NULL);
	w->has_list |= ret;
	w->owes |= ret;
	trouble_tell(w);
	return 0;
}

/* Returns false if the output has failed; main() tells the reason. */
static bool list_print(struct watcher *w)
{
	FILE *fp = w->hb->out.fp;
	size_t ms = 0;

	(w->hb->out.json ? list_json : list_text)(w);
	w->owes = false;
	w->has_room = false;
	if (fflush(fp) || ferror(fp))
		return false;
	while (hb_watch_at(w->watch, (ms + 1) * ENTRIES_PER_MS))
		ms++;
	w->rests_until_ns = hb_deadline(ms * NS_PER_MS);
	return true;
}

/* The end of the reader ends the command now, and not with the next change. */
static int watcher_loop(struct watcher *w)
{
	struct pollfd pfd[] = {
		{ hb_watch_fd(w->watch), POLLIN }, { fileno(w->hb->out.fp) },
	};
	int code = 0;

	output_narrow(pfd[1].fd);
	while (!code) {
		pfd[1].events = w->has_room ? 0 : POLLOUT;
		if (poll(pfd, 2, hb_time_left(w->rests_until_ns)) < 0)
			continue;
		if (pfd[1].revents & ~POLLOUT)
			break;
		w->has_room |= pfd[1].revents;
		if (pfd[0].revents)
			code = list_update(w);
		if (!hb_time_left(w->rests_until_ns))
			w->rests_until_ns = 0;
		if (!code && w->owes && w->has_room && !w->rests_until_ns &&
		    !list_print(w))
			break;
	}
	return code;
}

/* The name ends with its line, or with the input. */
static int name_read(char *line, size_t size)
{
	__u64 deadline = hb_deadline(NAME_WAIT_NS);
	struct pollfd pfd = { STDIN_FILENO, POLLIN };
	size_t len = 0;

	while (len < size) {
		if (poll(&pfd, 1, hb_time_left(deadline)) <= 0)
			return hb_fail(HB_EXIT_TIMEOUT,
				       "no line with the name of a service has come within a second");
		if (read(STDIN_FILENO, line + len, 1) <= 0 ||
		    line[len] == '\n') {
			line[len - (len && line[len - 1] == '\r')] = 0;
			return 0;
		}
		if (!line[len++])
			break;
	}
	return hb_fail(HB_EXIT_USAGE, "the input is not the name of a service");
}

/* [SERVICE|-] */
int hb_watch(struct hb *hb, int argc, char **argv)
{
	struct watcher w = { hb, .service = argc ? argv[0] : "" };
	char line[2 * HB_NAME_MAX];
	int code;

	if (!strcmp(w.service, "-")) {
		code = name_read(line, sizeof(line));
		if (code)
			return code;
		w.service = line;
	}
	code = hb_watch_open(hb->conn, w.service, &w.watch);
	if (code == -EINVAL)
		return hb_fail(HB_EXIT_USAGE, "'%s': %s", HB_TEXT(w.service),
			       hb_strerror(hb->conn));
	if (code)
		return hb_request_fail(hb->conn, "watch", NULL);
	hb_subscriber_protect(hb);
	code = watcher_loop(&w);
	hb_watch_close(w.watch);
	return code;
}
