// SPDX-License-Identifier: GPL-2.0
/* Paths: show and change them, and explain why they do not work. */
#include <stdlib.h>
#include <string.h>

#include "cfg.h"
#include "cmd.h"
#include "fmt.h"

static const struct hb_field path_columns[] = {
	{ HB_A_PEER_NAME, "PEER", HB_FIELD_PARENT },
	{ HB_A_PATH_INDEX, "PATH" },
	{ HB_A_PATH_ADDR4, "ADDRESS" },
	{ HB_A_PATH_STATE, "STATE" },
	{ HB_A_PATH_SINCE_NS, "FOR" },
	{ HB_A_PATH_SILENCE_NS, "SILENCE" },
	{ HB_A_PATH_RTT_NS, "RTT" },
	{ HB_A_PATH_RX_BEATS, "RECEIVED" },
	{ HB_A_PATH_RX_LOST, "LOST" },
	{ HB_A_PATH_LATENESS, "LATE" },
	{ HB_A_PATH_REASON, "", HB_FIELD_NOTE },
	{ }
};

/* What to do about each obstacle. Some texts contain the port. */
static const char *const advice[] = {
	[HB_OBSTACLE_NO_ROUTE] =
		"this node has no route to the address; see 'ip route'",
	[HB_OBSTACLE_UNREACHABLE] =
		"the address is unreachable; is the machine on, and is the address right?",
	[HB_OBSTACLE_PORT_CLOSED] =
		"nothing listens on UDP port %llu; is hb configured there?",
	[HB_OBSTACLE_VRF] =
		"the device belongs to a VRF; run 'sysctl net.ipv4.udp_l3mdev_accept=1'",
	[HB_OBSTACLE_KEY] =
		"the node there uses another key; give both nodes the same key",
	[HB_OBSTACLE_UNSIGNED] =
		"the node there uses no key, but this peer has one; set the key there, or 'auth none' here",
	[HB_OBSTACLE_SIGNED] =
		"the node there uses a key, but this peer has 'auth none'; set the key here, or 'auth none' there",
	[HB_OBSTACLE_UNKNOWN_NAME] =
		"the node there has another name; run 'hbctl node show' there to see it",
	[HB_OBSTACLE_OTHER_NAME] =
		"the node there calls this node by another name; run 'hbctl peer show' there to see it",
	[HB_OBSTACLE_VERSION] =
		"the node there speaks another version of the protocol; install the same version of hb on both nodes",
};

/* Nothing was heard on this path, and no packet tells why. */
static const char silence[] =
	"no answer yet; does a firewall block UDP port %llu?";

/* Returns false if there is no advice. */
bool hb_path_advice(const struct hb_rec *path, char *buf, size_t size)
{
	__u64 state = hb_uint(path, HB_A_PATH_STATE);
	__u64 obstacle = hb_uint(path, HB_A_PATH_OBSTACLE);
	const char *text = NULL;

	if (state != HB_STATE_INIT && state != HB_STATE_DOWN)
		return false;
	if (hb_uint(path, HB_A_PATH_REASON) == HB_REASON_CARRIER)
		text = "this machine has no link there; check its cable";
	else if (path->tb[HB_A_PATH_OBSTACLE] && obstacle < ARRAY_SIZE(advice))
		text = advice[obstacle];
	else if (state == HB_STATE_INIT)
		text = silence;
	else if (hb_uint(path->parent, HB_A_PEER_STATE) == HB_STATE_UP)
		text = "this path has failed, but the peer is up";
	if (text)
		snprintf(buf, size, text, hb_uint(path, HB_A_PATH_PORT));
	return text;
}

static void path_explain(struct hb_out *out, const struct hb_rec *path,
			 bool *first)
{
	char peer[HB_FMT_SIZE], addr[HB_FMT_SIZE], text[HB_FMT_SIZE];

	if (!hb_path_advice(path, text, sizeof(text)))
		return;
	hb_fmt_path(path, addr, sizeof(addr));
	hb_fmt_attr(path->parent, HB_A_PEER_NAME, peer, sizeof(peer));
	fprintf(out->fp, "%s%s at %s: %s\n", *first ? "\n" : "", peer, addr,
		text);
	*first = false;
}

/* The path that follows @path; *@peer is the number of its peer in the list. */
static struct hb_rec *next_path(const struct hb_list *peers, size_t *peer,
				const struct hb_rec *path)
{
	struct hb_rec *next = NULL;

	for (; *peer < peers->n; ++*peer) {
		next = hb_nested(peers->v[*peer], HB_A_PEER_PATH, path);
		if (next)
			break;
		path = NULL;
	}
	return next;
}

/* Print an empty line, and a sentence for each path that does not work. */
void hb_paths_explain(struct hb *hb, const struct hb_list *peers)
{
	const struct hb_rec *path = NULL;
	bool first = true;
	size_t peer = 0;

	while (!hb->out.json && (path = next_path(peers, &peer, path)))
		path_explain(&hb->out, path, &first);
}

static int paths_print(struct hb *hb, const struct hb_list *peers)
{
	struct hb_list paths = { };
	struct hb_rec *path = NULL;
	size_t peer = 0, n = 1;

	while ((path = next_path(peers, &peer, path)))
		n++;
	paths.v = calloc(n, sizeof(*paths.v));
	if (!paths.v)
		return hb_fail(HB_EXIT_KERNEL, "out of memory");
	for (peer = 0; (path = next_path(peers, &peer, path)); paths.n++)
		paths.v[paths.n] = path;
	hb->out.style = HB_STYLE_TABLE;
	hb_out_list(&hb->out, NULL, &paths, path_columns);
	free(paths.v);
	hb_paths_explain(hb, peers);
	return 0;
}

int hb_path_show(struct hb *hb, int argc, char **argv)
{
	struct hb_peers peers = { };
	int code;

	if (argc > 1)
		return hb_extra_word(argv[1]);
	code = hb_peers_read(hb, argc ? argv[0] : NULL, &peers);
	if (!code && !hb->out.json &&
	    hb->opts.given & (HB_OPT_DETAILS | HB_OPT_STATS))
		hb_peers_print(hb, NULL, &peers);
	else if (!code)
		code = paths_print(hb, &peers.list);
	hb_peers_free(&peers);
	return code;
}

static bool is_at(const struct hb_rec *path, const struct hb_addr *addr)
{
	unsigned int type = addr->len == 4 ? HB_A_PATH_ADDR4 : HB_A_PATH_ADDR6;
	size_t len;
	const void *bytes = hb_data(path, type, &len);

	return len == addr->len && !memcmp(bytes, addr->bytes, len) &&
	       (!addr->dev[0] || hb_uint(path, HB_A_PATH_IFINDEX) ==
				 if_nametoindex(addr->dev));
}

/* Find the number of the path that @word names by its address or number. */
static int path_find(const struct hb_list *peers, const char *word,
		     __u64 *index)
{
	const struct hb_rec *path = NULL;
	struct hb_addr addr = { };
	char text[HB_FMT_SIZE];
	unsigned int found = 0;
	size_t peer = 0;
	const char *why;

	if (!hb_parse_uint(word, index))
		return 0;
	why = hb_parse_addr(word, &addr);
	if (why)
		return hb_value_fail("path", word, why);
	while ((path = next_path(peers, &peer, path))) {
		if (!is_at(path, &addr))
			continue;
		*index = hb_uint(path, HB_A_PATH_INDEX);
		found++;
	}
	if (found > 1)
		return hb_value_fail("path", word,
				     "is ambiguous; add %DEVICE, or use the number of the path");
	if (found)
		return 0;
	hb_fmt_text(word, text, sizeof(text));
	return hb_fail(HB_EXIT_NOSUCH, "the peer has no path '%s'", text);
}

/* Begin a request about the path that the first two words name. */
static int request_for(struct hb *hb, unsigned int cmd, int argc, char **argv)
{
	struct hb_list peers = { };
	__u64 index = 0;
	int code = hb_need_name(argc);

	if (!code && argc < 2)
		code = hb_fail(HB_EXIT_USAGE,
			       "the address or number of a path is missing");
	if (!code)
		code = hb_list_read(hb, HB_CMD_PEER_GET, "path show", argv[0],
				    &peers);
	if (!code)
		code = path_find(&peers, argv[1], &index);
	hb_list_free(&peers);
	if (code)
		return code;
	hb_request(hb->conn, cmd);
	hb_put_str(hb->conn, HB_A_PEER_NAME, argv[0]);
	hb_nest_begin(hb->conn, HB_A_PEER_PATH);
	hb_put_uint(hb->conn, HB_A_PATH_INDEX, index);
	return 0;
}

int hb_path_add(struct hb *hb, int argc, char **argv)
{
	struct hb_cfg cfg = { };
	int code = hb_need_name(argc);

	if (!code)
		code = hb_cfg_parse(&cfg, HB_CFG_PATH, argc - 1, argv + 1);
	if (code)
		return code;
	hb_request(hb->conn, HB_CMD_PATH_NEW);
	hb_put_str(hb->conn, HB_A_PEER_NAME, argv[0]);
	hb_nest_begin(hb->conn, HB_A_PEER_PATH);
	hb_cfg_put_path(&cfg, &cfg.paths[0], hb->conn);
	hb_nest_end(hb->conn);
	return hb_ask(hb, NULL, "path add", argv[0]);
}

int hb_path_set(struct hb *hb, int argc, char **argv)
{
	struct hb_cfg cfg = { };
	int code = 0;

	if (argc > 1)
		code = hb_cfg_parse(&cfg, HB_CFG_PATH, argc - 2, argv + 2);
	if (!code)
		code = request_for(hb, HB_CMD_PATH_SET, argc, argv);
	if (code)
		return code;
	hb_cfg_put_path(&cfg, &cfg.paths[0], hb->conn);
	hb_nest_end(hb->conn);
	return hb_ask(hb, NULL, "path set", argv[0]);
}

int hb_path_del(struct hb *hb, int argc, char **argv)
{
	int code = argc > 2 ? hb_extra_word(argv[2]) :
			      request_for(hb, HB_CMD_PATH_DEL, argc, argv);

	if (code)
		return code;
	hb_nest_end(hb->conn);
	return hb_ask(hb, NULL, "path del", argv[0]);
}
