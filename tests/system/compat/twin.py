#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0
#
# twin.py HB.KO HO.KO: copy a module, and rename it, its netlink family, its device, its caches
# and its tracepoints from hb to ho. The code stays the same. One kernel can load both modules,
# so nodes of two versions can meet in one guest.

import re
import struct
import sys
from pathlib import Path

# Only these sections have names. Elsewhere, the same bytes could be code or an offset.
NAMES = rb"\.modinfo|\.gnu\.linkonce\.this_module|\.data\.\.ro_after_init|\.rodata\.str.*|" \
    rb"__tracepoints_strings"

elf = bytearray(Path(sys.argv[1]).read_bytes())
table, size, count, strings = struct.unpack_from("<40xQ10xHHH", elf)        # Elf64_Ehdr
sections = [struct.unpack_from("<I20xQQ", elf, table + i * size) for i in range(count)]
for name, start, length in sections:
    if re.fullmatch(NAMES, elf[sections[strings][1] + name:].partition(b"\0")[0]):
        part = slice(start, start + length)
        elf[part] = re.sub(rb"hb(?=[\0/_-])", b"ho", elf[part])
Path(sys.argv[2]).write_bytes(elf)
