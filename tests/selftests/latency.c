// SPDX-License-Identifier: GPL-2.0
/* `make latency`: how long after its deadline does the running kernel report a
 * death, and how long until a subscriber knows?
 *
 * The program moves into a network namespace without a name, so the node in it
 * ends with the process, however that ends. All packets use the loopback
 * device, because a request for a veth would load its driver.
 *
 * The program plays the peer that dies: it answers one question of the node,
 * and then sleeps until the event comes. That peer tells of no stalls, so the
 * node learns no pauses from it. The node's own packets wait in the socket
 * meanwhile, and their times show the pauses that a real peer would see.
 */
#include <endian.h>
#include <err.h>
#include <errno.h>
#include <libhb.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>
#include <arpa/inet.h>
#include <net/if.h>
#include <sys/ioctl.h>
#include <sys/utsname.h>

#include "../../kmod/wire/proto.h"

#define US		1000ULL
#define MS		(1000 * US)
#define SECOND		(1000 * MS)

#define MULTIPLIER	3
#define MORTAL		"mortal"
#define MORTAL_PORT	7000
#define MORTAL_MS	1
#define DETECT		(MS * MORTAL_MS * MULTIPLIER)

#define SECONDS_USUAL	30
#define SECONDS_MAX	3600
#define BAR_WIDTH	30
#define CLOCKSOURCE	"/sys/devices/system/clocksource/clocksource0"

/* The time from each deadline to one point on the way of its report */
struct delays {
	uint64_t *ns;
	size_t n;
};

/**
 * struct run - a measurement
 * @conn: configures the node, and is its subscriber
 * @fd: the socket of the mortal peer
 * @lives: how often that peer has answered
 * @seq: the number of the node's last packet, or 0
 * @sent_us: when the node has sent it
 * @pause_us: the longest time between two of its packets
 * @verdict: until the kernel's verdict
 * @subscriber: until this process has the event
 */
struct run {
	struct hb_conn *conn;
	int fd;
	uint64_t lives;
	uint64_t seq;
	uint32_t sent_us;
	uint32_t pause_us;
	struct delays verdict, subscriber;
};

static volatile sig_atomic_t interrupted;

static void interrupt(int number)
{
	interrupted = number;
}

static uint64_t now_ns(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return now.tv_sec * SECOND + now.tv_nsec;
}

/* The first line of a file that begins with @key, without the key and a colon.
 * The next call overwrites it.
 */
static const char *file_line(const char *path, const char *key)
{
	FILE *file = fopen(path, "re");
	const char *value = "unknown";
	size_t len = strlen(key);
	static char line[256];

	if (!file)
		return value;
	while (fgets(line, sizeof(line), file)) {
		if (strncmp(line, key, len) != 0)
			continue;
		line[strcspn(line, "\n")] = '\0';
		value = line + len + strspn(line + len, "\t :");
		break;
	}
	fclose(file);
	return value;
}

/* Set-up */

static struct sockaddr_in mortal_address(void)
{
	return (struct sockaddr_in){
		.sin_family = AF_INET,
		.sin_port = htons(MORTAL_PORT),
		.sin_addr.s_addr = htonl(INADDR_LOOPBACK),
	};
}

/* Returns the socket of the mortal peer. */
static int namespace_enter(void)
{
	struct ifreq lo = { .ifr_name = "lo", .ifr_flags = IFF_UP };
	struct sockaddr_in address = mortal_address();
	int fd;

	if (unshare(CLONE_NEWNET))
		err(1, "cannot make a network namespace");
	fd = socket(AF_INET, SOCK_DGRAM | SOCK_NONBLOCK, 0);
	if (fd < 0 || ioctl(fd, SIOCSIFFLAGS, &lo) ||
	    bind(fd, (struct sockaddr *)&address, sizeof(address)))
		err(1, "cannot set up the loopback device");
	return fd;
}

static void mortal_add(struct hb_change *change)
{
	struct hb_peer_config *peer = hb_peer_config_new(MORTAL);
	struct sockaddr_in to = mortal_address();

	if (!peer ||
	    hb_peer_config_add_path(peer, (struct sockaddr *)&to, NULL, NULL))
		errx(1, "out of memory");
	hb_peer_config_set_timing(peer, MORTAL_MS * MS / US, MULTIPLIER);
	hb_peer_config_set_auth(peer, HB_AUTH_NONE);
	if (hb_change_add_peer(change, peer))
		errx(1, "out of memory");
	hb_peer_config_free(peer);
}

static struct hb_conn *node_start(void)
{
	struct hb_change *change = hb_change_new();
	struct hb_conn *conn = hb_open();

	if (!conn || !change || hb_change_set_node(change, "latency", 0))
		errx(1, "out of memory");
	mortal_add(change);
	if (hb_commit(conn, change) || hb_subscribe(conn, 1))
		errx(1, "%s", hb_strerror(conn));
	hb_change_free(change);
	return conn;
}

/* The measurement */

/* Returns false if nothing has come within a second, or a signal has. */
static bool wait_for(int fd)
{
	struct pollfd readable = { .fd = fd, .events = POLLIN };

	return poll(&readable, 1, 1000) > 0;
}

/* Returns false if there is no packet. A full socket has dropped those that
 * are missing between two numbers, so the time between these is no pause.
 */
static bool packet_take(struct run *run, struct hb_wire_hdr *packet,
			struct sockaddr_in *from)
{
	socklen_t len = sizeof(*from);
	uint32_t gap_us;

	if (recvfrom(run->fd, packet, sizeof(*packet), 0,
		     (struct sockaddr *)from, &len) != sizeof(*packet))
		return false;
	gap_us = be32toh(packet->sent_us) - run->sent_us;
	if (run->seq && be64toh(packet->seq) == run->seq + 1 &&
	    gap_us > run->pause_us)
		run->pause_us = gap_us;
	run->seq = be64toh(packet->seq);
	run->sent_us = be32toh(packet->sent_us);
	return true;
}

/* Each answer begins a new life, so the node learns nothing from the last. */
static void mortal_answer(struct run *run)
{
	struct hb_wire_hdr asked, answer;
	struct sockaddr_in from;

	while (packet_take(run, &asked, &from))
		;
	if (!wait_for(run->fd) || !packet_take(run, &asked, &from) ||
	    asked.echo)
		return;
	run->lives++;
	answer = (struct hb_wire_hdr){
		.version = HB_WIRE_VERSION,
		.type = HB_WIRE_BEAT,
		.flags = htobe16(HB_WIRE_F_PAUSES),
		.length = htobe16(sizeof(answer)),
		.multiplier = MULTIPLIER,
		.src = asked.dst,
		.dst = asked.src,
		.session = htobe64(run->lives),
		.echo = asked.session,
		.seq = htobe64(1),
		.incarnation = htobe64(run->lives),
		.interval_us = htobe32(MORTAL_MS * 1000),
		.min_rx_us = htobe32(MORTAL_MS * 1000),
		.hold_us = htobe32(HB_WIRE_HOLD_NONE),
	};
	if (sendto(run->fd, &answer, sizeof(answer), 0,
		   (struct sockaddr *)&from, sizeof(from)) < 0)
		err(1, "cannot answer the node");
}

/* The deadline is the configured one. The event's own `late` would leave out
 * what stalls have added.
 */
static void death_note(struct run *run, const struct hb_event *event,
		       uint64_t now)
{
	uint64_t verdict = hb_event_monotonic_ns(event);
	uint64_t deadline = verdict - hb_event_silence_ns(event) + DETECT;

	if (verdict < deadline)
		errx(1, "the kernel has reported a death before its deadline");
	run->verdict.ns[run->verdict.n++] = verdict - deadline;
	run->subscriber.ns[run->subscriber.n++] = now - deadline;
}

static bool is_death(const struct hb_event *event)
{
	return hb_event_type_id(event) == HB_EVENT_TYPE_STATE &&
	       hb_event_state_id(event) == HB_STATE_DOWN &&
	       hb_event_reason_id(event) == HB_REASON_TIMEOUT;
}

/* Takes events until the mortal peer dies, or until none comes any more. */
static void events_take(struct run *run)
{
	const struct hb_event *event;
	int ret;

	for (;;) {
		ret = hb_next_event(run->conn, &event);
		if (ret < 0)
			errx(1, "%s", hb_strerror(run->conn));
		if (ret == HB_READ_PEERS)
			errx(1, "events were lost");
		if (ret == HB_EVENT && is_death(event)) {
			death_note(run, event, now_ns());
			return;
		}
		if (ret == HB_NONE && !wait_for(hb_fd(run->conn)))
			return;
	}
}

/* Returns how long it has taken. */
static uint64_t measure(struct run *run, unsigned int seconds)
{
	size_t most = seconds * SECOND / DETECT + 1;
	uint64_t begin;

	run->verdict.ns = calloc(most, sizeof(uint64_t));
	run->subscriber.ns = calloc(most, sizeof(uint64_t));
	if (!run->verdict.ns || !run->subscriber.ns)
		errx(1, "out of memory");
	/* As in hbctl monitor */
	if (hb_protect(run->conn, HB_ROLE_SUBSCRIBER))
		printf("warning     %s\n", hb_strerror(run->conn));
	begin = now_ns();
	while (!interrupted && run->verdict.n < most &&
	       now_ns() - begin < seconds * SECOND) {
		mortal_answer(run);
		events_take(run);
	}
	return now_ns() - begin;
}

/* The report */

static void machine_print(void)
{
	const char *version = file_line("/sys/module/hb/version", "");
	struct utsname kernel;

	printf("hb          %s\n", version);
	uname(&kernel);
	printf("kernel      %s %s %s\n", kernel.release, kernel.version,
	       kernel.machine);
	printf("CPUs        %ld x %s\n", sysconf(_SC_NPROCESSORS_ONLN),
	       file_line("/proc/cpuinfo", "model name"));
	printf("machine     %s\n",
	       file_line("/sys/class/dmi/id/product_name", ""));
	printf("clock       %s\n",
	       file_line(CLOCKSOURCE "/current_clocksource", ""));
	printf("load        %.14s\n", file_line("/proc/loadavg", ""));
}

static int delay_compare(const void *a, const void *b)
{
	const uint64_t *one = a, *other = b;

	return (*one > *other) - (*one < *other);
}

/* The nearest rank among sorted delays, in microseconds */
static double percentile_us(const struct delays *delays, unsigned int percent)
{
	size_t rank = (delays->n * percent + 99) / 100;

	return (double)delays->ns[rank - 1] / US;
}

static void summary_print(const char *name, const struct delays *delays)
{
	printf("%-24s%12.1f%12.1f%12.1f\n", name, percentile_us(delays, 50),
	       percentile_us(delays, 99), percentile_us(delays, 100));
}

static size_t delays_between(const struct delays *delays, uint64_t from,
			     uint64_t below)
{
	size_t n = 0;

	for (size_t i = 0; i < delays->n; i++)
		n += delays->ns[i] >= from && delays->ns[i] < below;
	return n;
}

/* Rounded up, so that a single outlier shows. */
static void bar_print(size_t n, size_t all, int width)
{
	static const char bar[] = "##############################";

	printf("%10zu %-*.*s", n, width,
	       (int)((n * BAR_WIDTH + all - 1) / all), bar);
}

/* A subscriber comes after the verdict, so these two bound all rows. */
static void histogram_print(const struct run *run)
{
	uint64_t longest = run->subscriber.ns[run->subscriber.n - 1];
	size_t all = run->verdict.n;
	uint64_t from = 0, below = US;

	printf("\n%10s%10s%*s%10s\n", "below us", "verdict", BAR_WIDTH + 1, "",
	       "subscriber");
	for (; from <= longest; from = below, below *= 2) {
		if (below <= run->verdict.ns[0])
			continue;
		printf("%10llu", below / US);
		bar_print(delays_between(&run->verdict, from, below), all,
			  BAR_WIDTH);
		bar_print(delays_between(&run->subscriber, from, below), all,
			  0);
		putchar('\n');
	}
}

static const char meaning[] =
	"This measures the timers of this machine. It excludes the pauses of a peer,\n"
	"after which hb waits longer for some seconds, unless it is strict.\n"
	"\n"
	"longest pause %.1f ms between two heartbeats of this machine\n"
	"That is a lower bound for the timeout of its peers.\n";

static void report(struct run *run, uint64_t took)
{
	size_t n = run->verdict.n;

	if (!n)
		errx(1, "no death was measured");
	qsort(run->verdict.ns, n, sizeof(uint64_t), delay_compare);
	qsort(run->subscriber.ns, n, sizeof(uint64_t), delay_compare);
	printf("\n%zu deaths in %.1f s, of a peer with %d ms x %d\n", n,
	       (double)took / SECOND, MORTAL_MS, MULTIPLIER);
	printf(meaning, (double)run->pause_us * US / MS);
	printf("\n%-24s%12s%12s%12s\n", "us after the deadline", "median",
	       "99 %", "maximum");
	summary_print("verdict", &run->verdict);
	summary_print("subscriber", &run->subscriber);
	histogram_print(run);
}

static unsigned int seconds_read(int argc, char **argv)
{
	unsigned long seconds;
	char *end;

	if (argc == 1)
		return SECONDS_USUAL;
	if (argc > 2)
		errx(2, "usage: latency [SECONDS]");
	seconds = strtoul(argv[1], &end, 10);
	if (*end || !seconds || seconds > SECONDS_MAX)
		errx(2, "the duration must be 1 to %d seconds, not '%s'",
		     SECONDS_MAX, argv[1]);
	return seconds;
}

int main(int argc, char **argv)
{
	const struct sigaction stop = { .sa_handler = interrupt };
	unsigned int seconds = seconds_read(argc, argv);
	struct run run = { };

	if (geteuid())
		errx(1, "only root can measure, in a namespace of its own");
	/* The first question over netlink would load the module. */
	if (strcmp(file_line("/sys/module/hb/initstate", ""), "live") != 0)
		errx(1, "module hb is not loaded; use insmod or modprobe");
	sigaction(SIGINT, &stop, NULL);
	sigaction(SIGTERM, &stop, NULL);
	run.fd = namespace_enter();
	run.conn = node_start();
	machine_print();
	fflush(stdout);
	fprintf(stderr, "This takes %u s. Ctrl-C ends it early.\n", seconds);
	report(&run, measure(&run, seconds));
	return 0;
}
