// SPDX-License-Identifier: GPL-2.0
/* Sends many requests fast. Tests add thousands of peers with this program, and
 * change peers while other programs read them. All other tests of requests are
 * in Python and use the kernel's own client, see nodes.py.
 */
#include <err.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <arpa/inet.h>
#include <linux/hb.h>
#include <netlink/genl/ctrl.h>
#include <netlink/genl/genl.h>

#define ARRAY_SIZE(a)	(sizeof(a) / sizeof((a)[0]))

/* Attributes by the set that they belong to; commands belong to none. */
static const struct name {
	const char *set;
	const char *name;
	int val;
} names[] = {
	{ "", "node-set", HB_CMD_NODE_SET },
	{ "", "peer-new", HB_CMD_PEER_NEW },
	{ "", "peer-set", HB_CMD_PEER_SET },
	{ "", "peer-del", HB_CMD_PEER_DEL },
	{ "", "service-new", HB_CMD_SERVICE_NEW },
	{ "", "service-set", HB_CMD_SERVICE_SET },
	{ "", "service-del", HB_CMD_SERVICE_DEL },
	{ "service", "name", HB_A_SERVICE_NAME },
	{ "service", "state", HB_A_SERVICE_STATE },
	{ "service", "detect-us", HB_A_SERVICE_DETECT_US },
	{ "node", "name", HB_A_NODE_NAME },
	{ "node", "port", HB_A_NODE_PORT },
	{ "node", "key", HB_A_NODE_KEY },
	{ "node", "key-send", HB_A_NODE_KEY_SEND },
	{ "node", "maintenance-us", HB_A_NODE_MAINTENANCE_US },
	{ "key", "slot", HB_A_KEY_SLOT },
	{ "key", "secret", HB_A_KEY_SECRET },
	{ "path", "index", HB_A_PATH_INDEX },
	{ "path", "addr4", HB_A_PATH_ADDR4 },
	{ "path", "addr6", HB_A_PATH_ADDR6 },
	{ "path", "port", HB_A_PATH_PORT },
	{ "path", "ifindex", HB_A_PATH_IFINDEX },
	{ "peer", "name", HB_A_PEER_NAME },
	{ "peer", "all", HB_A_PEER_ALL },
	{ "peer", "path", HB_A_PEER_PATH },
	{ "peer", "interval-us", HB_A_PEER_INTERVAL_US },
	{ "peer", "multiplier", HB_A_PEER_MULTIPLIER },
	{ "peer", "enabled", HB_A_PEER_ENABLED },
	{ "peer", "auth", HB_A_PEER_AUTH },
	{ "peer", "key", HB_A_PEER_KEY },
	{ "peer", "key-send", HB_A_PEER_KEY_SEND },
	{ "peer", "detect", HB_A_PEER_DETECT },
	{ "peer", "floor-us", HB_A_PEER_FLOOR_US },
	{ "peer", "ceiling-us", HB_A_PEER_CEILING_US },
	{ "peer", "hold-up-us", HB_A_PEER_HOLD_UP_US },
	{ "peer", "return-within-us", HB_A_PEER_RETURN_WITHIN_US },
	{ "peer", "maintenance-us", HB_A_PEER_MAINTENANCE_US },
	{ "peer", "protocol", HB_A_PEER_PROTOCOL },
	{ "peer", "multihop", HB_A_PEER_MULTIHOP },
	{ "peer", "service", HB_A_PEER_SERVICE },
	{ "peer", "withdraw", HB_A_PEER_WITHDRAW },
	{ "peer", "bfd-auth", HB_A_PEER_BFD_AUTH },
	{ "peer", "bfd-key", HB_A_PEER_BFD_KEY },
	{ "bfd-key", "id", HB_A_BFD_KEY_ID },
	{ "bfd-key", "secret", HB_A_BFD_KEY_SECRET },
	{ "path", "local4", HB_A_PATH_LOCAL4 },
};

static int find(const char *set, const char *name)
{
	size_t i;

	for (i = 0; i < ARRAY_SIZE(names); i++)
		if (!strcmp(names[i].name, name) &&
		    !strncmp(names[i].set, set, strlen(names[i].set)) &&
		    !*names[i].set == !*set)
			return names[i].val;
	errx(2, "there is no '%s' in '%s'", name, set);
}

static int put_hex(struct nl_msg *msg, int type, const char *s)
{
	uint8_t bytes[256];
	size_t n = 0;

	while (n < sizeof(bytes) && sscanf(s + 2 * n, "%2hhx", &bytes[n]) == 1)
		n++;
	return nla_put(msg, type, n, bytes);
}

static int put_value(struct nl_msg *msg, int type, const char *kind,
		     const char *val)
{
	uint64_t number = strtoull(val, NULL, 0);
	unsigned char addr[16];

	if (!strcmp(kind, "s"))
		return nla_put_string(msg, type, val);
	if (!strcmp(kind, "x"))
		return put_hex(msg, type, val);
	if (!strcmp(kind, "u16"))
		return nla_put_u16(msg, type, number);
	if (!strcmp(kind, "u32"))
		return nla_put_u32(msg, type, number);
	if (!strcmp(kind, "u64"))
		return nla_put_u64(msg, type, number);
	if (!strcmp(kind, "4") && inet_pton(AF_INET, val, addr) == 1)
		return nla_put(msg, type, 4, addr);
	if (!strcmp(kind, "6") && inet_pton(AF_INET6, val, addr) == 1)
		return nla_put(msg, type, 16, addr);
	errx(2, "'%s:%s' is no value", kind, val);
}

/* NAME, NAME=KIND:VALUE, or NAME=[ WORD... ] */
static int put_words(struct nl_msg *msg, const char *set)
{
	char *word, *val, *kind;
	struct nlattr *nest;
	int type, bad = 0;

	while ((word = strtok(NULL, " \t\n")) && strcmp(word, "]")) {
		val = word + strcspn(word, "=");
		if (*val)
			*val++ = 0;
		type = find(set, word);
		if (!strcmp(val, "[")) {
			nest = nla_nest_start(msg, type);
			bad |= !nest || put_words(msg, word);
			nla_nest_end(msg, nest);
		} else if (*val) {
			kind = strsep(&val, ":");
			bad |= put_value(msg, type, kind, val ?: "");
		} else {
			bad |= nla_put_flag(msg, type);
		}
	}
	return bad;
}

int main(int argc, char **argv)
{
	struct nl_sock *sk = nl_socket_alloc();
	char line[4096], copy[4096];
	int family, code, bad = 0;
	struct nl_msg *msg;
	char *command;

	if (argc != 2 || strcmp(argv[1], "-")) {
		fputs("usage: genl - < REQUESTS\n"
		      "REQUEST: COMMAND [NAME | NAME=KIND:VALUE | NAME=[ ... ]]...\n"
		      "KIND: s x(hex) u16 u32 u64 4 6\n", stderr);
		return 2;
	}
	if (!sk || genl_connect(sk))
		errx(1, "no netlink");
	family = genl_ctrl_resolve(sk, HB_FAMILY_NAME);
	if (family < 0)
		errx(4, "the module is not loaded");
	while (fgets(line, sizeof(line), stdin)) {
		strcpy(copy, line);
		command = strtok(copy, " \t\n");
		if (!command)
			continue;
		msg = nlmsg_alloc();
		if (!msg ||
		    !genlmsg_put(msg, 0, 0, family, 0, 0, find("", command),
				 HB_FAMILY_VERSION) ||
		    put_words(msg, command))
			errx(2, "the request is too long: %s", line);
		code = nl_send_sync(sk, msg);
		if (code < 0) {
			printf("%s: %s", nl_geterror(code), line);
			bad = 1;
		}
	}
	return bad;
}
