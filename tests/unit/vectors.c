// SPDX-License-Identifier: GPL-2.0
/* Print the blocks "Numbers" and "Test vectors" of hb.rst, with the code of the
 * module. The script vectors compares them with the page.
 */
#include "wire/auth.c" /* NOLINT(bugprone-suspicious-include) */
#include "wire/ballot.c" /* NOLINT(bugprone-suspicious-include) */
#include "wire/packet.c" /* NOLINT(bugprone-suspicious-include) */
#include "wire/services.c" /* NOLINT(bugprone-suspicious-include) */
#include "wire/terms.c" /* NOLINT(bugprone-suspicious-include) */
#include "wire/view.c" /* NOLINT(bugprone-suspicious-include) */

#include <arpa/inet.h>

#define TOKEN	"5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a"

enum { WEB_1, WEB_2, WITNESS, MEMBERS };

static struct hb_member member[MEMBERS] = {
	{ "witness" }, { "web-2", TOKEN }, { "web-1" },
};

static struct hb_terms terms = {
	.n = MEMBERS, .quorum = 2, .lease_us = 1200000,
};

static void number_print(const char *what, u64 value, int bits)
{
	printf("%-38s 0x%0*llx\n", what, bits / 4, (unsigned long long)value);
}

static void bytes_print(const char *what, const u8 *bytes, size_t len)
{
	for (size_t i = 0; i < len; i++) {
		if (i % 32 == 0)
			printf("%s%-12s", i ? "\n" : "", i ? "" : what);
		printf("%s%02x", i % 4 ? "" : " ", bytes[i]);
	}
	putchar('\n');
}

static void numbers_print(void)
{
	printf("reason     %d goodbye, %d reboot, %d panic, ",
	       HB_REASON_GOODBYE, HB_REASON_REBOOT, HB_REASON_PANIC);
	printf("%d path-deleted, %d admin, %d leave,\n",
	       HB_REASON_PATH_DELETED, HB_REASON_ADMIN, HB_REASON_LEAVE);
	printf("           %d unload, %d namespace, %d device, ",
	       HB_REASON_UNLOAD, HB_REASON_NAMESPACE, HB_REASON_DEVICE);
	printf("%d shutdown, %d suspend\n",
	       HB_REASON_SHUTDOWN, HB_REASON_SUSPEND);
	printf("fence      %d event, %d cgroup, %d watchdog, %d reboot\n",
	       HB_FENCE_EVENT, HB_FENCE_CGROUP, HB_FENCE_WATCHDOG,
	       HB_FENCE_REBOOT);
	printf("candidacy  %d candidate, %d not-listed, %d starting, ",
	       HB_CANDIDACY_CANDIDATE, HB_CANDIDACY_NOT_LISTED,
	       HB_CANDIDACY_STARTING);
	printf("%d no-device, %d no-link,\n",
	       HB_CANDIDACY_NO_DEVICE, HB_CANDIDACY_NO_LINK);
	printf("           %d cannot-install, %d service, %d maintenance, ",
	       HB_CANDIDACY_CANNOT_INSTALL, HB_CANDIDACY_SERVICE,
	       HB_CANDIDACY_MAINTENANCE);
	printf("%d stopped, %d not-leader,\n",
	       HB_CANDIDACY_STOPPED, HB_CANDIDACY_NOT_LEADER);
	printf("           %d in-use, %d no-quorum, %d cut-off, ",
	       HB_CANDIDACY_IN_USE, HB_CANDIDACY_NO_QUORUM,
	       HB_CANDIDACY_CUT_OFF);
	printf("%d no-follower, %d no-unit,\n           %d unit-failed\n",
	       HB_CANDIDACY_NO_FOLLOWER, HB_CANDIDACY_NO_UNIT,
	       HB_CANDIDACY_UNIT_FAILED);
	printf("phase      %d running, %d stopping, %d leaving, %d ended\n",
	       HB_SERVICE_PHASE_RUNNING, HB_SERVICE_PHASE_STOPPING,
	       HB_SERVICE_PHASE_LEAVING, HB_SERVICE_PHASE_ENDED);
}

static struct hb_ballot ballot_make(void)
{
	static const char *const texts[] = { "::ffff:10.0.0.100", "fd00::100" };
	struct hb_ballot own = hb_terms_begin_ballot(&terms);
	u8 address[16];

	for (size_t i = 0; i < ARRAY_SIZE(texts); i++) {
		inet_pton(AF_INET6, texts[i], address);
		hb_terms_add_address(&own, address);
	}
	for (int i = 0; i < MEMBERS; i++) {
		own.members += member[i].id;
		hb_terms_add_rank(&own, member[i].id, i == WITNESS ? 0 : i + 1);
	}
	hb_terms_set_service(&own, "nginx", true);
	own.grant_us = own.lease_us;
	own.stamp = 0x5152535455565758;
	own.echo = 0x6162636465666768;
	own.successor = HB_NOBODY;
	own.candidacy = HB_CANDIDACY_NOT_LISTED;
	own.readiness.backers = BIT(MEMBERS) - 1;
	return own;
}

static void extend(struct hb_pdu *pdu, u8 *buf, const char *what, u16 type,
		   const void *value, size_t len)
{
	size_t at = pdu->length - HB_WIRE_TAG_LEN;

	hb_wire_extend(pdu, buf, type, value, len);
	bytes_print(what, buf + at, HB_WIRE_TLV_HDR_LEN + len);
}

static void extensions_print(struct hb_pdu *pdu, u8 *buf, u32 group,
			     const struct hb_ballot *own)
{
	u32 key = hb_terms_ballot_key(group, &member[WITNESS], false);
	const struct hb_view view = {
		.terms = terms, .says.alive = BIT(WEB_1) | BIT(WEB_2),
		.stamp = 0x3132333435363738, .echo = 0x4142434445464748,
		.confirms = true,
	};
	struct hb_ballots all = { };
	u8 views[HB_VIEWS_MAX];

	hb_view_write(group, &view, views);
	hb_ballots_add(&all, key, own);
	extend(pdu, buf, "view", HB_WIRE_TLV_GROUPS, views,
	       hb_view_len(&terms));
	extend(pdu, buf, "ballot", HB_WIRE_TLV_BALLOTS, all.ballot,
	       sizeof(*all.ballot));
	extend(pdu, buf, "standing", HB_WIRE_TLV_STANDINGS, all.standings,
	       all.standings_len);
	extend(pdu, buf, "readiness", HB_WIRE_TLV_READINESS, all.readiness,
	       sizeof(*all.readiness));
}

static void keys_make(struct hb_keyring *keys)
{
	u8 secret[HB_KEY_LEN];
	__le64 key[2];

	for (size_t i = 0; i < sizeof(secret); i++)
		secret[i] = i;
	hb_auth_set_key(keys, 0, secret, member[WITNESS].id, member[WEB_1].id);
	key[0] = cpu_to_le64(keys->key[0].key[0]);
	key[1] = cpu_to_le64(keys->key[0].key[1]);
	bytes_print("pair key", (u8 *)key, sizeof(key));
}

/* The header is complete only with the last extension. */
static void heartbeat_print(u32 group, const struct hb_ballot *own)
{
	struct hb_pdu pdu = {
		.type = HB_WIRE_BEAT, .flags = HB_WIRE_F_TAG, .multiplier = 10,
		.src = member[WITNESS].id, .dst = member[WEB_1].id,
		.session = 0x0102030405060708, .echo = 0x1112131415161718,
		.seq = 7, .incarnation = 0x2122232425262728,
		.interval_us = 100000, .min_rx_us = 100000,
		.heard_seq = 5, .hold_us = 1000, .sent_us = 2000000,
	};
	struct hb_keyring keys = {};
	u8 buf[HB_WIRE_MAX_LEN];

	keys_make(&keys);
	hb_wire_encode(&pdu, buf);
	extensions_print(&pdu, buf, group, own);
	hb_auth_sign(&keys, buf, pdu.length);
	bytes_print("header", buf, sizeof(struct hb_wire_hdr));
	bytes_print("tag", buf + pdu.length - HB_WIRE_TAG_LEN, HB_WIRE_TAG_LEN);
}

static void news_print(void)
{
	const struct hb_service nginx = {
		.change = 2, .incarnation = 0x8182838485868788,
		.state = HB_SERVICE_STATE_STOPPED,
		.phase = HB_SERVICE_PHASE_LEAVING,
		.name_len = 5, .name = "nginx",
	};
	struct hb_pdu pdu = { .flags = HB_WIRE_F_TAG };
	struct hb_letter letter;
	u8 buf[HB_WIRE_MAX_LEN];

	hb_wire_encode(&pdu, buf);
	hb_news_begin(&letter, 1);
	hb_news_add(&letter, HB_WIRE_NEWS_MAX, &nginx, 1000000);
	extend(&pdu, buf, "news", HB_WIRE_TLV_INCARNATIONS, letter.value,
	       letter.len);
}

int main(void)
{
	u32 group = hb_auth_node_id("web");
	struct hb_ballot own;

	numbers_print();
	hb_terms_set_members(&terms, member);
	own = ballot_make();
	printf("%-38s %llu / 1000\n", "r", HB_QUORUM_DRIFT);
	number_print("id of web-1", member[WEB_1].id, 64);
	number_print("id of the group, low bits", group, 32);
	number_print("members, in a view", terms.members, 64);
	number_print("members, in a ballot", own.members, 32);
	number_print("key of web-2's ballots",
		     hb_terms_ballot_key(group, &member[WEB_2], false), 32);
	number_print("the same with AddressDryRun",
		     hb_terms_ballot_key(group, &member[WEB_2], true), 32);
	number_print("addresses", own.addresses, 16);
	number_print("holders", own.readiness.holders, 32);
	number_print("service", own.readiness.service, 32);
	heartbeat_print(group, &own);
	news_print();
	return 0;
}
