// SPDX-License-Identifier: GPL-2.0
/* Runs the fuzz target for values over all magnitudes, and over its corpus. */
#include "../../lib/fuzz.h"

static void try_text(const char *text)
{
	LLVMFuzzerTestOneInput((const uint8_t *)text, strlen(text));
}

/* A number, as text with each unit, and as the bytes of an integer */
static void try_number(uint64_t val)
{
	static const char *const units[] = {
		"", "us", "ms", "s", "m", "h", "d", "k", "M", ".5s", "ns",
		".123456789d", ".0000000001s", ".s", "x", " ms", "min",
		"h30m", "h 5 Seconds", "min 30", ",5s", "w", ".5y", "\u00b5s",
	};
	uint64_t bytes = __builtin_bswap64(val);
	char text[64];
	size_t i;

	LLVMFuzzerTestOneInput((uint8_t *)&bytes, sizeof(bytes));
	for (i = 0; i < sizeof(units) / sizeof(units[0]); i++) {
		snprintf(text, sizeof(text), "%llu%s",
			 (unsigned long long)val, units[i]);
		try_text(text);
	}
}

static void try_file(const char *path)
{
	FILE *fp = fopen(path, "r");
	uint8_t data[4096];

	FUZZ_CHECK(fp);
	LLVMFuzzerTestOneInput(data, fread(data, 1, sizeof(data), fp));
	fclose(fp);
}

int main(int argc, char **argv)
{
	static const uint64_t steps[] = { 60, 3600, 86400, 1024, 1 };
	uint64_t unit, k;
	size_t i;

	for (unit = 1; unit <= 1000000000000000000; unit *= 10)
		for (i = 0; i < sizeof(steps) / sizeof(steps[0]); i++)
			for (k = 1; k < 20; k++) {
				try_number(unit * steps[i] * k - 1);
				try_number(unit * steps[i] * k);
				try_number(unit * steps[i] * k + unit / 7);
			}
	while (--argc)
		try_file(argv[argc]);
	return 0;
}
