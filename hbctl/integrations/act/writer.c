// SPDX-License-Identifier: GPL-2.0
/* The process that reads and writes the record of deaths, so that a disk that
 * hangs delays no action. It sends the file to hb-act once, and then stores
 * each text that it gets. A message is a text with its final zero. It also
 * stores the members that have settled.
 */
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include "base/array.h"
#include "base/file.h"
#include "integrations/act/act.h"
#include "plan/steps.h"

/* The actions of a death get the CPU first. */
#define PAUSE_MS	100
#define RETRY_MS	15000
/* More than a message can hold */
#define FILE_MAX	(1024UL * 1024)

char *writer_receive(int sk)
{
	ssize_t size = recv(sk, NULL, 0, MSG_PEEK | MSG_TRUNC | MSG_DONTWAIT);
	char *text;

	if (size <= 0)
		return NULL;
	text = hb_need(calloc(1, size + 1));
	recv(sk, text, size, MSG_DONTWAIT);
	return text;
}

int writer_send(int sk, const char *text)
{
	if (send(sk, text, strlen(text) + 1, MSG_DONTWAIT | MSG_NOSIGNAL) < 0)
		return errno;
	return 0;
}

char *writer_read(void)
{
	size_t size;
	char *text = hb_file_read(DEATHS_FILE, FILE_MAX, &size);

	if (!text && errno != ENOENT)
		hb_warn("%s: %s; earlier deaths are forgotten", DEATHS_FILE,
			strerror(errno));
	return text ?: hb_need(strdup(""));
}

/* Returns an errno. @before is that of the last try. */
static int text_store(const char *text, int before)
{
	struct hb_draft draft;
	int err;

	fputs(text, hb_draft_open(&draft));
	err = hb_file_store(DEATHS_FILE, &draft);
	if (err && err != before)
		hb_warn("%s: %s; until it can be written, a reboot forgets who has died",
			DEATHS_FILE, strerror(err));
	return err;
}

/* Replace @text with the last one that has come. Returns whether it differs. */
static bool text_renew(int sk, char **text)
{
	bool differs = false;
	char *next;

	while ((next = writer_receive(sk))) {
		if (*next == *HB_SETTLED_HEAD) {
			hb_steps_settle(next);
			free(next);
			continue;
		}
		differs |= strcmp(next, *text) != 0;
		free(*text);
		*text = next;
	}
	return differs;
}

/* It ends after hb-act, when it has stored the last text. */
void writer_serve(void *, int sk)
{
	struct pollfd pfd = { sk, POLLIN }, end = { sk };
	int err = 0;
	char *text;

	signal(SIGHUP, SIG_IGN);
	text = writer_read();
	if (writer_send(sk, text))
		writer_send(sk, "");
	while (!end.revents) {
		poll(&pfd, 1, err ? RETRY_MS : -1);
		poll(&end, 1, PAUSE_MS);
		if (text_renew(sk, &text) || err)
			err = text_store(text, err);
	}
}
