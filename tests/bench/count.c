// SPDX-License-Identifier: GPL-2.0
/* A plugin for QEMU 7.2 that counts all instructions of a guest whose CPUs run
 * by turns. Each time the guest runs the mark of counted.py, the count so far
 * goes into the file that the argument `out=` names.
 */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

/* Debian installs no header for plugins. */
typedef void translated_fn(uint64_t id, void *block);
typedef void executed_fn(unsigned int cpu, void *data);

void qemu_plugin_register_vcpu_tb_trans_cb(uint64_t id, translated_fn *fn);
void qemu_plugin_register_vcpu_tb_exec_cb(void *block, executed_fn *fn,
					  int flags, void *data);
void qemu_plugin_register_vcpu_tb_exec_inline(void *block, int operation,
					      void *counter, uint64_t amount);
size_t qemu_plugin_tb_n_insns(const void *block);
void *qemu_plugin_tb_get_insn(const void *block, size_t index);
size_t qemu_plugin_insn_size(const void *instruction);
const void *qemu_plugin_insn_data(const void *instruction);
int qemu_plugin_install(uint64_t id, const void *info, int argc, char **argv);

#define INLINE_ADD	0
#define NO_REGISTERS	0
#define OUT		"out="
/* movabs with a number that no other code has */
#define MARK		"\x48\xb8" "hb count"

const int qemu_plugin_version = 1;

static uint64_t count;
static FILE *out;

/* NOLINTBEGIN(misc-unused-parameters) */

static void marked(unsigned int cpu, void *data)
{
	fprintf(out, "%" PRIu64 "\n", count);
	fflush(out);
}

static void translated(uint64_t id, void *block)
{
	const void *first = qemu_plugin_tb_get_insn(block, 0);

	qemu_plugin_register_vcpu_tb_exec_inline(block, INLINE_ADD, &count,
						 qemu_plugin_tb_n_insns(block));
	if (qemu_plugin_insn_size(first) == strlen(MARK) &&
	    memcmp(qemu_plugin_insn_data(first), MARK, strlen(MARK)) == 0)
		qemu_plugin_register_vcpu_tb_exec_cb(block, marked,
						     NO_REGISTERS, NULL);
}

int qemu_plugin_install(uint64_t id, const void *info, int argc, char **argv)
{
	if (argc != 1 || strncmp(argv[0], OUT, strlen(OUT)) != 0)
		return -1;
	out = fopen(argv[0] + strlen(OUT), "we");
	if (!out)
		return -1;
	qemu_plugin_register_vcpu_tb_trans_cb(id, translated);
	return 0;
}

/* NOLINTEND(misc-unused-parameters) */
