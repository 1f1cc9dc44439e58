/* SPDX-License-Identifier: GPL-2.0 */
/* All that the witness needs of its machine: a clock, random numbers, one UDP
 * socket and signals. The fuzzer has its own version of these functions.
 */
#ifndef HB_WITNESS_SYSTEM_H
#define HB_WITNESS_SYSTEM_H

#include <netinet/in.h>
#include <sys/types.h>

/* Both ends of a packet. An IPv4 address is mapped to IPv6. If @local is all
 * zeros, or not an address of this machine, routing chooses the source.
 */
struct route {
	struct sockaddr_in6 remote;
	struct in6_addr local;
};

/* No program can set or slew this clock. It may stand still, as in a suspend,
 * because that only makes a promise longer.
 */
u64 system_now(void);
u64 system_random(void);

/* Take the port and the signals. Returns an exit code, and prints errors. */
int system_start(u16 port);
/* Tell systemd, if it has started this process, that the start has worked. */
void system_ready(void);
/* Returns the length, which is at most @size, or -1 if no packet waits. */
ssize_t system_receive(u8 *buf, size_t size, struct route *from);
/* Returns 0, or a negative errno. */
int system_send(const u8 *buf, size_t len, const struct route *to);
/* How many percent of the send buffer belong to packets that have not left */
unsigned int system_backlog(void);
/* Sleep until a packet or a time. Returns false after SIGTERM or SIGINT. */
bool system_wait(u64 until_ns);

#endif
