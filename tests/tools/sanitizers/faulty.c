// SPDX-License-Identifier: GPL-2.0
/* faulty read|shift N: read byte N of 4, or shift an int by N bits. */
#include <stdlib.h>
#include <string.h>

int main(int argc, char **argv)
{
	char *bytes;
	int n, result;

	if (argc != 3)
		return 2;
	n = (int)strtol(argv[2], NULL, 10);
	bytes = calloc(1, 4);
	if (!bytes)
		return 2;
	result = strcmp(argv[1], "read") ? argc >> n : bytes[n];
	free(bytes);
	return result;
}
