// SPDX-License-Identifier: GPL-2.0
/* bfd_captures [-k ID:SECRET] FILE...: print the BFD packets of pcap files as
 * the module reads them. With a key, it also checks their authentication, and
 * the sequence numbers of each sender. The exit code is 1 if these checks drop
 * a packet. Files have Ethernet frames, and the byte order of this machine.
 */
#include <err.h>
#include <linux/if_ether.h>
#include <netinet/in.h>
#include <unistd.h>

#include "wire/bfd-auth.h"

#define PCAP_MAGIC_US	0xa1b2c3d4
#define PCAP_MAGIC_NS	0xa1b23c4d
#define PCAP_ETHERNET	1
#define SENDERS_MAX	1024
#define UDP_LEN		8

static struct hb_bfd_keyring keys;
static struct sender {
	u32 discriminator;
	struct hb_bfd_seqs seqs;
} senders[SENDERS_MAX];

static unsigned int word_at(const u8 *at)
{
	return at[0] << 8 | at[1];
}

/* Also those of RFC 7130 for bundles and of RFC 7881 for seamless BFD */
static bool is_bfd(unsigned int port)
{
	return port == HB_BFD_PORT || port == HB_BFD_MULTIHOP_PORT ||
	       port == 6784 || port == 7784;
}

/* Where is the UDP header of a frame? 0 if it has none. */
static size_t find_udp(const u8 *frame, size_t len)
{
	size_t at = ETH_HLEN;

	while (at + 4 <= len && word_at(frame + at - 2) == ETH_P_8021Q)
		at += 4;
	if (at + 20 > len)
		return 0;
	if (word_at(frame + at - 2) == ETH_P_IP && frame[at + 9] == IPPROTO_UDP)
		at += (size_t)(frame[at] & 15) * 4;
	else if (word_at(frame + at - 2) == ETH_P_IPV6 &&
		 frame[at + 6] == IPPROTO_UDP)
		at += 40;
	else
		return 0;
	return at + UDP_LEN <= len ? at : 0;
}

static struct hb_bfd_seqs *seqs_of(u32 discriminator)
{
	struct sender *it;

	for (it = senders; it < senders + SENDERS_MAX; it++) {
		if (!it->discriminator)
			it->discriminator = discriminator;
		if (it->discriminator == discriminator)
			return &it->seqs;
	}
	errx(2, "a file has more than %d senders", SENDERS_MAX);
}

static bool print_proof(const struct hb_bfd_packet *packet, u32 sender)
{
	static const char * const words[] = {
		[HB_BFD_AUTHENTIC] = "authentic",
		[HB_BFD_UNSIGNED] = "dropped: no authentication",
		[HB_BFD_SIGNED] = "dropped: no key",
		[HB_BFD_OTHER_TYPE] = "dropped: unknown type",
		[HB_BFD_OTHER_ID] = "dropped: another key id",
		[HB_BFD_OTHER_KEY] = "dropped: another key",
		[HB_BFD_REPLAYED] = "dropped: wrong sequence number",
	};
	enum hb_bfd_proof proof;

	keys.type = clamp_t(u8, packet->auth_type, HB_BFD_AUTH_SIMPLE,
			    HB_BFD_AUTH_METICULOUS_SHA1);
	proof = hb_bfd_verify(&keys, seqs_of(sender), packet);
	printf(" %s", words[proof]);
	return proof == HB_BFD_AUTHENTIC;
}

/* Returns whether the module would accept the packet. */
static bool print_packet(const u8 *payload, size_t len)
{
	static const char * const states[] = {
		"AdminDown", "Down", "Init", "Up",
	};
	struct hb_bfd_packet packet = {};
	struct hb_bfd_pdu pdu;
	int bit, drop;

	memcpy(&packet, payload, min(len, sizeof(packet)));
	drop = hb_bfd_decode(&packet, len, &pdu);
	if (drop) {
		printf("dropped: counter %d of stats-get", drop);
		return false;
	}
	printf("%s diag %u flags %s", states[pdu.state], pdu.diag,
	       pdu.flags ? "" : "-");
	for (bit = 5; bit >= 0; bit--) {
		if (pdu.flags & BIT(bit))
			putchar("MDACFP"[bit]);
	}
	printf(" mult %u len %u my 0x%x your 0x%x tx %u rx %u echo %u",
	       pdu.multiplier, packet.length, pdu.mine, pdu.yours, pdu.tx_us,
	       pdu.rx_us, pdu.echo_us);
	if (pdu.flags & HB_BFD_F_AUTH)
		printf(" auth %u auth-len %u key-id %u", packet.auth_type,
		       packet.auth_len, packet.key_id);
	return !keys.n || print_proof(&packet, pdu.mine);
}

static bool print_frame(const char *name, const u8 *frame, size_t len)
{
	size_t at = find_udp(frame, len);
	const u8 *udp = frame + at;
	bool good;

	if (!at || (!is_bfd(word_at(udp)) && !is_bfd(word_at(udp + 2))))
		return true;
	len = clamp_t(size_t, word_at(udp + 4), UDP_LEN, len - at);
	printf("%s: ", name);
	good = print_packet(udp + UDP_LEN, len - UDP_LEN);
	putchar('\n');
	return good;
}

static bool print_file(const char *name)
{
	FILE *file = fopen(name, "rb");
	static u8 frame[1 << 18];
	u32 head[6], record[4];
	bool good = true;

	if (!file)
		err(2, "%s", name);
	if (fread(head, sizeof(head), 1, file) != 1 ||
	    (head[0] != PCAP_MAGIC_US && head[0] != PCAP_MAGIC_NS) ||
	    (head[5] & 0xffff) != PCAP_ETHERNET)
		errx(2, "%s is no pcap file of Ethernet in this byte order",
		     name);
	memset(senders, 0, sizeof(senders));
	while (fread(record, sizeof(record), 1, file) == 1) {
		if (record[2] > sizeof(frame) ||
		    fread(frame, 1, record[2], file) != record[2])
			errx(2, "%s has a frame that is cut or too long", name);
		good &= print_frame(name, frame, record[2]);
	}
	fclose(file);
	return good;
}

static void read_key(const char *text)
{
	char *end;
	unsigned long id = strtoul(text, &end, 10);
	size_t len = *end == ':' ? strlen(end + 1) : 0;

	if (end == text || id > U8_MAX || !len || len > HB_BFD_SECRET_MAX)
		errx(2, "a key is 0 to 255, a colon, and 1 to 20 bytes");
	keys.n = 1;
	keys.key[0] = (struct hb_bfd_key) { .id = id, .len = len };
	memcpy(keys.key[0].secret, end + 1, len);
}

int main(int argc, char **argv)
{
	bool good = true;
	int option;

	while ((option = getopt(argc, argv, "k:")) == 'k')
		read_key(optarg);
	if (option != -1 || optind == argc)
		errx(2, "usage: bfd_captures [-k ID:SECRET] FILE...");
	while (optind < argc)
		good &= print_file(argv[optind++]);
	return !good;
}
