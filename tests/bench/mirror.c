// SPDX-License-Identifier: GPL-2.0
/* Plays all peers of one node behind a tun device, with the key of 32 zeros.
 * Each heartbeat comes back as a signed heartbeat of its addressee. After
 * SIGUSR1, the peers with an odd address are dead. A veth would not do, because
 * its sender also does the work of the receiver, which delays verdicts.
 */
#include <err.h>
#include <fcntl.h>
#include <signal.h>
#include <stddef.h>
#include <stdio.h>
#include <unistd.h>
#include <net/if.h>
#include <netinet/ip.h>
#include <netinet/udp.h>
#include <sys/ioctl.h>
#include <linux/if_tun.h>

#include "wire/auth.h"
#include "wire/packet.h"

/* By the last two bytes of the address */
static struct hb_keyring keys[U16_MAX + 1];
static volatile sig_atomic_t half_is_dead;

static void kill_half(int number)
{
	half_is_dead = number;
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

/* Returns the length of the answer in @buf, or 0. */
static size_t reflect(u8 *buf, size_t len, u16 peer)
{
	static const u8 secret[HB_KEY_LEN];
	struct hb_pdu heard, said;

	if (hb_wire_decode(buf, len, &heard) || heard.type != HB_WIRE_BEAT)
		return 0;
	if (!keys[peer].set)
		hb_auth_set_key(&keys[peer], 0, secret, heard.src, heard.dst);
	said = (struct hb_pdu){
		.type = HB_WIRE_BEAT,
		.flags = HB_WIRE_F_TAG | HB_WIRE_F_PAUSES,
		.src = heard.dst,
		.dst = heard.src,
		.session = ~heard.session,
		.echo = heard.session,
		.seq = heard.seq,
		.heard_seq = heard.seq,
		.incarnation = heard.dst,
		.interval_us = heard.interval_us,
		.min_rx_us = heard.min_rx_us,
		.multiplier = heard.multiplier,
		.sent_us = heard.sent_us,
	};
	hb_wire_encode(&said, buf);
	hb_auth_sign(&keys[peer], buf, said.length);
	return said.length;
}

/* The answer has the same length, so the checksum of IP stays right. */
static void serve(int fd)
{
	struct {
		struct iphdr ip;
		struct udphdr udp;
		u8 beat[HB_WIRE_MAX_LEN];
	} packet;
	const ssize_t head = offsetof(typeof(packet), beat);
	ssize_t len = read(fd, &packet, sizeof(packet));
	__be32 from = packet.ip.saddr, to = packet.ip.daddr;
	u16 peer = ntohl(to);

	if (len < 0)
		err(1, "read");
	if (len < head || packet.ip.version != 4 || (half_is_dead && peer % 2))
		return;
	if (reflect(packet.beat, len - head, peer) != (size_t)(len - head))
		return;
	packet.ip.saddr = to;
	packet.ip.daddr = from;
	packet.udp.dest = packet.udp.source;
	packet.udp.check = 0;
	if (write(fd, &packet, len) < 0)
		err(1, "write");
}

int main(int argc, char **argv)
{
	int fd;

	if (argc != 2)
		errx(2, "usage: mirror DEVICE");
	fd = device_open(argv[1]);
	signal(SIGUSR1, kill_half);
	puts("ready");
	fflush(stdout);
	for (;;)
		serve(fd);
}
