#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# programs.sh [COMMIT]: print the folder in which the programs of a release are installed. The
# default is the first one.

set -eu
cd "$(dirname "$0")/../../.."
. tests/guest/cache.sh
. tests/system/compat/build.sh

[[ $# -eq 0 ]] || commit=$(grep "^$1" tests/system/compat/release)
git cat-file -e "$commit^{commit}" 2> /dev/null ||
	die "git does not have the released commit $commit; run 'git fetch --unshallow'"
cached "$(entry programs)" released_programs
