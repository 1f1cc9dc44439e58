// SPDX-License-Identifier: GPL-2.0
/* All of hbctl: a command line, then the replies of the kernel. For any of them
 * hbctl prints valid JSON, or text without control characters.
 */
#include <jansson.h>
#include <netlink/genl/genl.h>

#include "cli/cmd.h"
#include "../lib/played_kernel.h"
#include "../lib/fuzz.h"

static struct fuzz_in replies;

/* A command line. getopt() sorts @argv, so @owned keeps the first order. */
struct words {
	char *argv[25];
	char *owned[25];
	int argc;
};

static void word_add(struct words *words, const void *data, size_t size)
{
	words->owned[words->argc] = fuzz_string(data, size);
	words->argv[words->argc] = words->owned[words->argc];
	words->argc++;
}

/* A byte 0 ends each word; an empty word ends the command line. */
static void words_take(struct words *words)
{
	const char *word;
	size_t len;

	memset(words, 0, sizeof(*words));
	word_add(words, "hbctl", 5);
	while (replies.size && words->argc < 24) {
		word = (const char *)replies.data;
		len = strnlen(word, replies.size);
		/* The first command would run its words, and write to them. The
		 * second one would read the standard input.
		 */
		if (len && (len != 7 || strncasecmp(word, "workers", len)) &&
		    (len != 5 || strncasecmp(word, "watch", len)))
			word_add(words, word, len);
		fuzz_take(&replies, len + 1);
		if (!len)
			break;
	}
}

/* The request that waits for an answer */
static struct nlmsghdr request;
static unsigned int request_cmd;

void ctl_ask(struct nlmsghdr *nlh)
{
	struct genlmsghdr *genl = nlmsg_data(nlh);

	request = *nlh;
	request_cmd = genl->cmd;
}

static void put_attrs(struct nl_msg *msg, const struct hb_set *set);

/* The length fits the kind of attribute, or is any other. */
static int put_attr(struct nl_msg *msg, const struct hb_set *set)
{
	unsigned int type = fuzz_take(&replies, 1) % (set->max + 1);
	const struct hb_attr *attr = &set->attrs[type];
	unsigned int len = fuzz_take(&replies, 1);
	char value[256];
	unsigned int i;
	struct nlattr *nest;

	if (attr->nest) {
		nest = nla_nest_start(msg, type);
		if (!nest)
			return -1;
		put_attrs(msg, attr->nest);
		return nla_nest_end(msg, nest);
	}
	if (len < 128)
		len = 1 << len % 4;
	else
		len -= 128;
	for (i = 0; i < len; i++)
		value[i] = fuzz_take(&replies, 1);
	return nla_put(msg, type, len, value);
}

static void put_attrs(struct nl_msg *msg, const struct hb_set *set)
{
	unsigned int n = fuzz_take(&replies, 1) % 48;

	while (n-- && replies.size)
		if (put_attr(msg, set))
			return;
}

/* One object, well formed or any bytes */
static struct nl_msg *reply(unsigned int cmd)
{
	unsigned int raw = fuzz_take(&replies, 1), i;
	struct nl_msg *msg = nlmsg_alloc();
	char *data;

	FUZZ_CHECK(msg && genlmsg_put(msg, 0, request.nlmsg_seq, CTL_FAMILY,
				      0, raw & 1 ? NLM_F_DUMP_INTR : 0, cmd,
				      1));
	if (raw < 192) {
		put_attrs(msg, hb_operations[cmd].set);
		return msg;
	}
	data = nlmsg_reserve(msg, raw - 192, 0);
	for (i = 0; i < raw - 192; i++)
		data[i] = fuzz_take(&replies, 1);
	return msg;
}

/* The end, or an error. It can blame any byte of the request. */
static struct nl_msg *end(bool error)
{
	bool dump = request.nlmsg_flags & NLM_F_DUMP;
	unsigned int flags = error ? fuzz_take(&replies, 1) << 8 : 0, i;
	struct nl_msg *msg = nlmsg_alloc();
	struct nlmsgerr *e;
	char *data;
	size_t len;

	FUZZ_CHECK(msg && nlmsg_put(msg, 0, request.nlmsg_seq,
				    dump ? NLMSG_DONE : NLMSG_ERROR, 0, flags));
	e = nlmsg_reserve(msg, dump ? sizeof(int) : sizeof(*e), 0);
	e->error = error ? -(int)fuzz_take(&replies, 1) : 0;
	if (!dump)
		e->msg = request;
	len = error ? fuzz_take(&replies, 1) : 0;
	data = nlmsg_reserve(msg, len, 0);
	for (i = 0; i < len; i++)
		data[i] = fuzz_take(&replies, 1);
	return msg;
}

/* A byte 0 ends the cluster file. */
FILE *ctl_file(const char *path)
{
	size_t len = strnlen((const char *)replies.data, replies.size);
	FILE *fp = len ? fmemopen((void *)replies.data, len, "r") : NULL;

	(void)path;
	fuzz_take(&replies, len + 1);
	return fp;
}

struct nl_msg *ctl_answer(void)
{
	unsigned int what = fuzz_take(&replies, 1);

	return what > 16 ? reply(request_cmd) : end(what);
}

bool ctl_has_event(void)
{
	return replies.size;
}

struct nl_msg *ctl_event(void)
{
	return fuzz_take(&replies, 1) ? reply(HB_CMD_EVENT_NTF) : NULL;
}

static bool has_word(const struct words *words, const char *begin)
{
	int i;

	for (i = 1; i < words->argc; i++)
		if (!strncmp(words->owned[i], begin, strlen(begin)))
			return true;
	return false;
}

static void check_printed(const struct words *words, int code)
{
	json_t *json;

	/* Elsewhere -j can be the value of another option. */
	if (!code && *ctl_out.text == '[' && words->argc > 1 &&
	    !strcmp(words->owned[1], "-j")) {
		json = json_loads(ctl_out.text, JSON_DECODE_INT_AS_REAL, NULL);
		FUZZ_CHECK(json);
		json_decref(json);
	}
	/* Colours are control characters. */
	if (!has_word(words, "--c"))
		fuzz_check_text(ctl_out.text);
}

/* A failure can add a hint, but no input can begin a line. Other results have an exit code, too. */
static void check_said(int code)
{
	const char *line;

	fuzz_check_text(ctl_err.text);
	FUZZ_CHECK(!code || *ctl_err.text || *ctl_out.text);
	for (line = ctl_err.text; code && *line; line = strchr(line, '\n') + 1)
		FUZZ_CHECK(!strncmp(line, "hbctl: ", 7) && strchr(line, '\n'));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct words words;
	int code;

	replies = (struct fuzz_in) { data, size };
	words_take(&words);
	code = ctl_run(words.argc, words.argv);
	FUZZ_CHECK((code >= 0 && code <= HB_EXIT_NOSUCH) ||
		   code == HB_EXIT_TIMEOUT);
	/* The example prints names as they are. */
	if (!has_word(&words, "example")) {
		check_said(code);
		check_printed(&words, code);
	}
	while (words.argc)
		free(words.owned[--words.argc]);
	return 0;
}
