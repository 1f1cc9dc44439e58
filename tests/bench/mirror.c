// SPDX-License-Identifier: GPL-2.0
/* mirror DEVICE [SERVICES]: plays all peers of one node behind a tun device,
 * with the key of 32 zeros. Each heartbeat comes back as a signed heartbeat of
 * its addressee, which has the services app0, app1 and so on. A packet of BFD
 * comes back as that of a router. A veth would not do, because its sender also
 * does the work of the receiver, which delays verdicts.
 *
 * After SIGUSR1, the peers with an odd address are dead. After SIGUSR2, the
 * peer whose address ends in 0.1 answers its next heartbeat with a panic. This
 * program then stops, and with SIGCONT that peer has booted again.
 */
#include <err.h>
#include <fcntl.h>
#include <signal.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>
#include <net/if.h>
#include <netinet/ip.h>
#include <netinet/udp.h>
#include <sys/ioctl.h>
#include <linux/if_tun.h>

#include "wire/auth.h"
#include "wire/bfd-packet.h"
#include "wire/packet.h"
#include "wire/services.h"

#define BFD_PORT	3784
#define FIRST		1

struct peer {
	struct hb_keyring keys;
	unsigned int boots, services_told;
};

/* By the last two bytes of the address */
static struct peer peers[U16_MAX + 1];
static unsigned int services;
static volatile sig_atomic_t half_is_dead, first_panics;

static void obey(int number)
{
	if (number == SIGUSR1)
		half_is_dead = true;
	else
		first_panics = true;
}

static int device_open(const char *name)
{
	struct ifreq request = { .ifr_flags = IFF_TUN | IFF_NO_PI };
	int fd = open("/dev/net/tun", O_RDWR | O_CLOEXEC);

	snprintf(request.ifr_name, sizeof(request.ifr_name), "%s", name);
	if (fd < 0 || ioctl(fd, TUNSETIFF, &request))
		err(1, "%s", name);
	return fd;
}

/* The device loses nothing, so each service is told once. */
static void tell_services(struct peer *peer, struct hb_pdu *said, u8 *buf)
{
	struct hb_service service = { .state = HB_SERVICE_STATE_UP };
	struct hb_letter letter;

	hb_news_begin(&letter, peer->services_told);
	for (; peer->services_told < services; peer->services_told++) {
		service.slot = peer->services_told;
		service.change = service.slot + 1;
		service.name_len = snprintf(service.name, sizeof(service.name),
					    "app%u", service.slot);
		if (!hb_news_add(&letter, HB_WIRE_NEWS_MAX, &service, 0))
			break;
	}
	hb_wire_extend(said, buf, HB_WIRE_TLV_INCARNATIONS, letter.value,
		       letter.len);
}

/* Returns the length of the answer in @buf, or 0. */
static size_t reflect(u8 *buf, size_t len, struct peer *peer, bool panics)
{
	static const u8 secret[HB_KEY_LEN];
	struct hb_pdu heard, said;

	if (hb_wire_decode(buf, len, &heard) || heard.type != HB_WIRE_BEAT)
		return 0;
	if (!peer->keys.set)
		hb_auth_set_key(&peer->keys, 0, secret, heard.src, heard.dst);
	said = (struct hb_pdu){
		.type = panics ? HB_WIRE_GOODBYE : HB_WIRE_BEAT,
		.reason = panics ? HB_REASON_PANIC : 0,
		.flags = HB_WIRE_F_TAG | HB_WIRE_F_PAUSES,
		.src = heard.dst,
		.dst = heard.src,
		.session = ~heard.session,
		.echo = heard.session,
		.seq = heard.seq,
		.heard_seq = heard.seq,
		.incarnation = heard.dst + peer->boots,
		.interval_us = heard.interval_us,
		.min_rx_us = heard.min_rx_us,
		.multiplier = heard.multiplier,
		.sent_us = heard.sent_us,
	};
	hb_wire_encode(&said, buf);
	if (heard.echo == said.session && peer->services_told < services)
		tell_services(peer, &said, buf);
	hb_auth_sign(&peer->keys, buf, said.length);
	return said.length;
}

static size_t reflect_bfd(struct hb_bfd_packet *packet, size_t len)
{
	struct hb_bfd_pdu pdu;

	if (hb_bfd_decode(packet, len, &pdu))
		return 0;
	pdu.state = pdu.state == HB_BFD_STATE_DOWN ? HB_BFD_STATE_INIT :
						     pdu.state;
	pdu.flags = pdu.flags & HB_BFD_F_POLL ? HB_BFD_F_FINAL : 0;
	pdu.yours = pdu.mine;
	hb_bfd_encode(&pdu, packet);
	return HB_BFD_LEN;
}

/* The checksum changes by the same amount, in one's complement. */
static void set_length(struct iphdr *ip, u16 len)
{
	u32 sum = ntohs(ip->check) + ntohs(ip->tot_len) + (u16)~len;

	ip->check = htons(sum % U16_MAX);
	ip->tot_len = htons(len);
}

static void reboot_later(struct peer *peer)
{
	first_panics = false;
	peer->boots++;
	peer->services_told = 0;
	raise(SIGSTOP);
}

static void serve(int fd)
{
	struct {
		struct iphdr ip;
		struct udphdr udp;
		union {
			u8 beat[HB_WIRE_MAX_LEN];
			struct hb_bfd_packet bfd;
		};
	} packet;
	const ssize_t head = offsetof(typeof(packet), beat);
	ssize_t got = read(fd, &packet, sizeof(packet));
	__be32 from = packet.ip.saddr, to = packet.ip.daddr;
	u16 peer = ntohl(to);
	bool panics = first_panics && peer == FIRST;
	size_t len;

	if (got < 0)
		err(1, "read");
	if (got < head || packet.ip.version != 4 || (half_is_dead && peer % 2))
		return;
	if (packet.udp.dest == htons(BFD_PORT)) {
		len = reflect_bfd(&packet.bfd, got - head);
	} else {
		len = reflect(packet.beat, got - head, &peers[peer], panics);
		packet.udp.dest = packet.udp.source;
	}
	if (!len)
		return;
	packet.ip.saddr = to;
	packet.ip.daddr = from;
	set_length(&packet.ip, head + len);
	packet.udp.len = htons(sizeof(packet.udp) + len);
	packet.udp.check = 0;
	if (write(fd, &packet, head + len) < 0)
		err(1, "write");
	if (panics)
		reboot_later(&peers[peer]);
}

int main(int argc, char **argv)
{
	int fd;

	if (argc < 2)
		errx(2, "usage: mirror DEVICE [SERVICES]");
	services = argc > 2 ? strtoul(argv[2], NULL, 10) : 0;
	fd = device_open(argv[1]);
	signal(SIGUSR1, obey);
	signal(SIGUSR2, obey);
	puts("ready");
	fflush(stdout);
	for (;;)
		serve(fd);
}
