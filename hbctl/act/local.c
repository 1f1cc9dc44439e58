// SPDX-License-Identifier: GPL-2.0
/* Actions that only this machine knows of: a file, and sets of nftables. */
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <nftables/libnftables.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "../fmt.h"
#include "act.h"

/* keepalived reads the file whenever a program closes it after writing. */
int act_track_file(const char *pattern, const char *node, bool down)
{
	const char *at = strstr(pattern, "%n");
	char file[PATH_MAX];
	bool done;
	int fd;

	if (at)
		snprintf(file, sizeof(file), "%.*s%s%s", (int)(at - pattern),
			 pattern, node, at + 2);
	else
		snprintf(file, sizeof(file), "%s", pattern);
	fd = open(file, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0644);
	done = fd >= 0 && write(fd, down ? "1\n" : "0\n", 2) == 2;
	if (!done)
		hb_fail(HB_EXIT_KERNEL, "%s: %s", file, strerror(errno));
	close(fd);
	return done ? 0 : HB_EXIT_KERNEL;
}

/* A set has addresses of one kind, and a node can have both. */
int act_nftables(const char *const set[], const struct hb_cfg *node,
		 unsigned int port, bool down)
{
	static struct nft_ctx *nft;
	char command[HB_FMT_SIZE], addr[INET6_ADDRSTRLEN + sizeof(" . 65535")];
	unsigned int i, done = 0;
	const char *error;

	if (!nft) {
		nft = nft_ctx_new(NFT_CTX_DEFAULT);
		nft_ctx_buffer_error(nft);
	}
	for (i = 0; i < node->n_paths; i++) {
		inet_ntop(node->paths[i].len == 4 ? AF_INET : AF_INET6,
			  node->paths[i].bytes, addr, sizeof(addr));
		if (port)
			sprintf(addr + strlen(addr), " . %u", port);
		snprintf(command, sizeof(command), "%s element %s %s %s { %s }",
			 down ? "add" : "delete", set[0], set[1], set[2], addr);
		done += !nft_run_cmd_from_buffer(nft, command);
	}
	/* Reading empties the buffer. */
	error = nft_ctx_get_error_buffer(nft);
	/* An address that is not in the set needs no removal. */
	if (!down || done)
		return 0;
	return hb_fail(HB_EXIT_KERNEL, "nftables: %.*s",
		       (int)strcspn(error, "\n"), error);
}
