// SPDX-License-Identifier: GPL-2.0
/* What hb-act keeps on a disk */
#include <stdlib.h>

#include "integrations/act/act.h"
#include "open.h"

int deaths_open_file(const char *file)
{
	static struct act act;
	int code = hb_cluster_read(&act.cluster, file);
	char *text;

	if (code)
		return code;
	table_make(&act);
	text = writer_read();
	deaths_parse(&act, text);
	free(text);
	for_each_node(node, &act)
		if (node->recorded)
			printf("dead %s\n", node->name);
	return 0;
}
