#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# programs.sh: print the folder in which the programs of the first release are installed.

set -eu
cd "$(dirname "$0")/../.."
. tests/guest/cache.sh
. tests/compat/build.sh

git cat-file -e "$commit^{commit}" 2> /dev/null ||
	die "git does not have the released commit $commit; run 'git fetch --unshallow'"
cached "$(entry programs)" released_programs
