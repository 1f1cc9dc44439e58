// SPDX-License-Identifier: GPL-2.0
/* hb-witness: a member that only votes, and needs no module. It does not use
 * runtime/daemon.h, which needs the module and has a clock that can be slewed.
 */
#include <poll.h>
#include <unistd.h>
#include <sys/mman.h>
#include <sys/prctl.h>

#include "base/message.h"
#include "witness.h"

/* A round uses far less of the stack than this. */
#define STACK_BYTES	(64 * 1024)

static int usage(FILE *to, int code)
{
	fputs("usage: hb-witness NAME [FILE]\n"
	      "       hb-witness --force NAME\n"
	      "\n"
	      "Vote as the node NAME of the cluster file FILE, by default /etc/hb/hb.conf.\n"
	      "This needs neither the module nor root. Never run two copies with one NAME.\n"
	      "--force only lets the next start of NAME accept any change of a group's Nodes.\n"
	      "See 'man hb-witness'.\n", to);
	return code;
}

/* The log has news exactly when a server dies, so it must never block. */
static void line_write(void *, int, const struct hb_place *, const char *text)
{
	struct pollfd log = { STDERR_FILENO, POLLOUT };
	static unsigned int lost;

	if (poll(&log, 1, 0) != 1) {
		lost++;
		return;
	}
	if (lost)
		fprintf(stderr,
			"hb-witness: %u lines were lost, because nobody read the log\nhb-witness: %s\n",
			lost, text);
	else
		fprintf(stderr, "hb-witness: %s\n", text);
	lost = 0;
}

/* A witness that waits for its swap is silent. It needs no more memory after
 * its start, so it locks only what it has, and no later limit can hurt it.
 */
static void memory_lock(void)
{
	u8 stack[STACK_BYTES];

	explicit_bzero(stack, sizeof(stack));
	if (mlockall(MCL_CURRENT))
		hb_warn("cannot lock its memory: %m; it works, but swapping can delay its votes");
}

static void settled_store(const struct witness *w, struct config *config)
{
	for (size_t i = 0; i < config->n_groups; i++)
		if (config->groups[i].unsettled &&
		    hb_backing_is_settled(&w->groups[i].b, w->now))
			config_settle(&config->groups[i]);
}

static int run(const char *name, const char *file)
{
	static struct hb_listener log = { line_write };
	static struct witness witness;
	static struct config config;
	int code;

	/* A core dump would have the keys. */
	prctl(PR_SET_DUMPABLE, 0);
	code = config_read(&config, name, file) ?: system_start(config.port);
	if (code)
		return code;
	config_store();
	hb_listen(&log);
	witness_start(&witness, &config);
	for (size_t i = 0; i < config.n_peers; i++)
		explicit_bzero(config.peers[i].key, sizeof(config.peers->key));
	memory_lock();
	system_ready();
	while (system_wait(witness_round(&witness)))
		settled_store(&witness, &config);
	witness_leave(&witness);
	hb_warn("has said goodbye");
	return 0;
}

int main(int argc, char **argv)
{
	if (argc == 2 && !strcmp(argv[1], "--version"))
		return printf("hb-witness " HB_VERSION "\n") < 0;
	if (argc == 2 && (!strcmp(argv[1], "--help") || !strcmp(argv[1], "-h")))
		return usage(stdout, HB_EXIT_OK);
	if (argc == 3 && !strcmp(argv[1], "--force"))
		return config_forget(argv[2]);
	if (argc < 2 || argc > 3 || *argv[1] == '-')
		return usage(stderr, HB_EXIT_USAGE);
	return run(argv[1], argv[2]);
}
