// SPDX-License-Identifier: GPL-2.0
/* Any environment file, and what the client of etcd makes of its variables */
#include "../lib/fuzz.h"
#include "base/array.h"
#include "integrations/clients/etcdctl.h"
#include "runtime/environment.h"

static char **entries;
static size_t n_entries;

/* setenv() never frees. The Makefile renames the call. */
int played_setenv(const char *name, const char *value, int replace);
int played_setenv(const char *name, const char *value, int replace)
{
	char **entry = hb_append(entries, n_entries);

	FUZZ_CHECK(replace && *name && !strchr(name, '='));
	FUZZ_CHECK(asprintf(entry, "%s=%s", name, value) > 0);
	return putenv(*entry);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	char *text = fuzz_string(data, size);
	struct etcdctl settings;
	FILE *errors = stderr;
	char *said = NULL;

	stderr = hb_need(open_memstream(&said, &size));
	clearenv();
	played_setenv("LANG", "C", 1);
	environment_take("file", text);
	etcdctl_read(&settings);
	fclose(stderr);
	stderr = errors;
	fuzz_check_text(said);
	FUZZ_CHECK(settings.n && settings.timeout_ms >= 0);
	hb_for_each(endpoint, settings.endpoints, settings.n) {
		FUZZ_CHECK(strstr(endpoint->url, "://"));
		if (endpoint->url != endpoint->name)
			free(endpoint->url);
		free(endpoint->name);
		free(endpoint->socket);
	}
	free(settings.endpoints);
	clearenv();
	while (n_entries)
		free(entries[--n_entries]);
	free(entries);
	entries = NULL;
	free(said);
	free(text);
	return 0;
}
