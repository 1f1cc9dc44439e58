// SPDX-License-Identifier: GPL-2.0
/* The record of accepted floating addresses. It has one address in each line,
 * as inet_ntop() prints it. A reader ignores all from a blank on, and lines
 * that it does not know. Network namespaces share /var/lib, so the name of the
 * file ends with that of the node.
 */
#include <stdlib.h>
#include <string.h>
#include <arpa/inet.h>

#include "base/file.h"
#include "base/text.h"
#include "plan/device.h"
#include "plan/floated.h"

static char *path_of(const struct hb_plan *plan)
{
	return hb_printed(HB_STORE_FOLDER "/floating.%s",
			  plan->spec->self->name);
}

static const char *line_of(const struct hb_addr *addr,
			   char buf[INET6_ADDRSTRLEN])
{
	return inet_ntop(addr->len == 4 ? AF_INET : AF_INET6, addr->bytes, buf,
			 INET6_ADDRSTRLEN);
}

bool hb_floated_has(const struct hb_plan *plan, const struct hb_addr *addr)
{
	char *path = path_of(plan), *line = NULL, wanted[INET6_ADDRSTRLEN];
	FILE *fp = fopen(path, "re");
	bool has = false;
	size_t size = 0;

	line_of(addr, wanted);
	/* A line without its end may be the beginning of another address. */
	while (fp && !has && getline(&line, &size, fp) > 0)
		has = strchr(line, '\n') &&
		      strcspn(line, "\n ") == strlen(wanted) &&
		      !strncmp(line, wanted, strlen(wanted));
	if (fp)
		fclose(fp);
	free(line);
	free(path);
	return has;
}

/* A node that boots accepts an address before it has a device in its subnet.
 * That address may still turn out to be its own, for example from DHCP.
 */
static bool is_accepted(const struct hb_plan *plan, const struct hb_net *net,
			const struct hb_addr *addr)
{
	return hb_floated_has(plan, addr) ||
	       hb_device_choose(plan, net, addr).state == HB_DEVICE_RUNS;
}

static void addresses_print(FILE *fp, const struct hb_plan *plan)
{
	char line[INET6_ADDRSTRLEN];
	struct hb_net net = { };

	hb_for_each(group, plan->spec->groups, plan->spec->n_groups) {
		if (!group->floats || group->floats->address_dry_run.val)
			continue;
		if (!net.n_links)
			hb_net_read(&net);
		hb_for_each(addr, group->floats->addresses.v,
			    group->floats->addresses.n)
			if (is_accepted(plan, &net, addr))
				fprintf(fp, "%s\n", line_of(addr, line));
	}
	hb_net_free(&net);
}

static bool has_content(const char *path, const struct hb_draft *draft)
{
	char *text = hb_need(malloc(draft->size + 1));
	FILE *fp = fopen(path, "re");
	size_t size = fp ? fread(text, 1, draft->size + 1, fp) : 0;
	bool has = size == draft->size && !memcmp(text, draft->text, size);

	if (fp)
		fclose(fp);
	free(text);
	return has;
}

void hb_floated_write(const struct hb_plan *plan)
{
	char *path = path_of(plan);
	struct hb_draft draft;
	int err = 0;

	hb_folder_tidy(HB_STORE_FOLDER);
	addresses_print(hb_draft_open(&draft), plan);
	if (fflush(draft.fp))
		hb_need(NULL);
	if (has_content(path, &draft)) {
		fclose(draft.fp);
		free(draft.text);
	} else {
		err = hb_file_store(path, &draft);
	}
	if (err)
		hb_warn("%s: %s; without this record, hb does not start while a device has a virtual IP",
			HB_TEXT(path), strerror(err));
	free(path);
}
