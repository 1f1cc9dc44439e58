#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# layers.sh: each file of the module includes only files of its own folder and of the
# folders below it in kmod/README.md. The one exception is upcall.h, which therefore includes no
# other file of the module. No files include each other in a circle. Prints the folders, and the
# longest chain of includes.

set -eu
cd "$(dirname "$0")/../.."

awk -F '"' '
function folder(file) {
	return file ~ "/" ? substr(file, 1, index(file, "/")) : "./"
}

# The longest chain of includes from a file on; its length is in long[file].
function chain(file,	i, n, other) {
	if (file in long)
		return long[file]
	long[file] = -1
	n = split(includes[file], other, " ")
	best[file] = ""
	for (i = 1; i <= n; i++) {
		if (other[i] == file)
			continue
		if (chain(other[i]) < 0) {
			print file " and " other[i] " include each other"
			bad = 1
		} else if (!best[file] || long[other[i]] > long[best[file]]) {
			best[file] = other[i]
		}
	}
	return long[file] = best[file] ? long[best[file]] + 1 : 1
}

FILENAME ~ "README" && /^\| `/ {
	split($0, cell, " *[|] *")
	name = substr(cell[2], 2, length(cell[2]) - 2)
	level[name] = ++levels
	print "# " name "\t" cell[3]
}

/^#include "/ {
	self = substr(FILENAME, 6)
	other = $2 ~ "/" || $2 ~ /^(machine|addresses|filtered|upcall)\.h$/ ? $2 : folder(self) $2
	includes[self] = includes[self] " " other
	up = other != "upcall.h" && level[folder(other)] < level[folder(self)]
	if (!(folder(self) in level) || up || self == "upcall.h") {
		print self " must not include " other
		bad = 1
	}
}

END {
	for (file in includes)
		if (chain(file) > long[first])
			first = file
	for (file = first; file; file = best[file])
		line = line (line ? " > " : "") file
	print "# " long[first] " files: " line
	exit bad
}' kmod/README.md kmod/*.[ch] kmod/*/*.[ch]

# Judging, states and events serve every protocol.
grep -nE 'HB_WIRE_|hb_(beat|wire|native|pace|session|bfd_session)|path->(session|bfd)' \
	kmod/path/{verdict,detect}.[ch] kmod/peer/{tick,step,report,engine}.[ch] kmod/peer/life.h && exit 1

# Only the files for netlink know generic netlink. compat.h reads its header before it renames the ops.
! grep -l '<net/genetlink.h>' kmod/*.[ch] kmod/*/*.[ch] |
	grep -v '^kmod/\(netlink/\|node/event\|node/family\|compat\.h\)'
