// SPDX-License-Identifier: GPL-2.0
/* open READER FILE: print what today's code reads in a stored file. */
#include <stdio.h>
#include <string.h>

#include "open.h"

static const struct {
	const char *name;
	int (*open)(const char *file);
} readers[] = {
	{ "key", key_open },
	{ "secret", secret_open },
	{ "records", records_open },
	{ "witness", witness_open },
	{ "deaths", deaths_open_file },
	{ "workers", workers_open },
	{ "other-service", other_service_open },
	{ "ring-keys", ring_keys_open },
	{ "patroni-keys", patroni_keys_open },
	{ "object", object_open },
	{ }
};

int main(int argc, char **argv)
{
	for (size_t i = 0; argc == 3 && readers[i].name; i++)
		if (!strcmp(argv[1], readers[i].name))
			return readers[i].open(argv[2]);
	fputs("usage: open READER FILE\n", stderr);
	return 2;
}
