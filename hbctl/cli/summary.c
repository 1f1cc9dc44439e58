// SPDX-License-Identifier: GPL-2.0
/* hbctl --help: the everyday commands by their purpose, and the names of all */
#include <stdio.h>
#include <string.h>

#include "cli/cmd.h"

#define COLUMNS	80

static const char everyday[] =
	"Look at the cluster:\n"
	"  hbctl                   show this node and its peers\n"
	"  hbctl group             show who holds each virtual IP or lease\n"
	"  hbctl top               show the peers live\n"
	"  hbctl check             say whether hb protects this node, for monitoring\n"
	"  hbctl doctor            find the cause of a problem\n"
	"\n"
	"Configure it:\n"
	"  hbctl key generate FILE generate the key that all nodes share\n"
	"  hbctl node set          give this node its name and key, without a file\n"
	"  hbctl peer add NAME IP  watch another node, without a file\n"
	"  hbctl apply             load /etc/hb/hb.conf into the kernel\n"
	"\n"
	"Do planned work:\n"
	"  hbctl ok-to-stop        say whether the cluster survives without this node\n"
	"  hbctl move GROUP        move a virtual IP to another node\n"
	"  hbctl node maintenance  announce work on this node, so that it raises no alarm\n"
	"\n"
	"Follow failures:\n"
	"  hbctl watch             print who is alive, after each change\n"
	"  hbctl monitor           print events as they happen\n"
	"  hbctl events            print earlier events\n"
	"  hbctl workers           say who is ready, paused or lost\n";

static const char further[] =
	"'hbctl help COMMAND' prints its syntax, and 'hbctl help' that of all commands.\n"
	"'man hbctl' explains the commands, 'man hb.conf' the cluster file.\n";

/* The commands of one object follow each other in the table. */
static void verbs_print(const struct hb_cmd *cmd)
{
	const char *object = "";

	for (; cmd->run; cmd++) {
		if (!cmd->verb)
			continue;
		if (strcmp(cmd->object, object) != 0)
			printf("\n  %s %s", cmd->object, cmd->verb);
		else
			printf("|%s", cmd->verb);
		object = cmd->object;
	}
}

static void words_print(const struct hb_cmd *cmd)
{
	size_t column = COLUMNS;

	for (; cmd->run; cmd++) {
		if (!cmd->object || cmd->verb)
			continue;
		if (column + 2 + strlen(cmd->object) >= COLUMNS) {
			putchar('\n');
			column = 0;
		}
		printf("  %s", cmd->object);
		column += 2 + strlen(cmd->object);
	}
}

void hb_summary_print(const struct hb_cmd *commands)
{
	printf(HB_USAGE "\n%s\nAll commands:", everyday);
	words_print(commands);
	verbs_print(commands);
	puts("\n\nOptions:");
	hb_opts_help();
	printf("\n%s", further);
}
