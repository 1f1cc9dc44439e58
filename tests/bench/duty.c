// SPDX-License-Identifier: GPL-2.0
/* duty [udp]: compute, or send UDP packets to this machine, for 35 ms of each
 * 50. All such processes rest at the same time, because the host would throttle
 * a guest with a real-time priority that never sleeps.
 */
#include <time.h>
#include <arpa/inet.h>
#include <sys/socket.h>

#define MS		1000000L
#define PERIOD		(50 * MS)
#define BUSY		(35 * MS)
#define DISCARD_PORT	9

static void rest_if_due(void)
{
	struct timespec now, rest = { };
	long phase;

	clock_gettime(CLOCK_MONOTONIC, &now);
	phase = now.tv_nsec % PERIOD;
	rest.tv_nsec = PERIOD - phase;
	if (phase > BUSY)
		nanosleep(&rest, NULL);
}

int main(int argc, char **argv)
{
	const struct sockaddr_in to = {
		AF_INET, htons(DISCARD_PORT), { htonl(INADDR_LOOPBACK) },
	};
	int fd = socket(AF_INET, SOCK_DGRAM, 0);
	static char packet[1000];

	(void)argv;
	for (;;) {
		rest_if_due();
		if (argc > 1)
			sendto(fd, packet, sizeof(packet), 0,
			       (const struct sockaddr *)&to, sizeof(to));
		else
			for (volatile int i = 0; i < 200000; i++)
				;
	}
}
