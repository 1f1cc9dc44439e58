#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# new.sh: print the files that the released commit does not have. A file that git recognizes
# as moved is not new.

set -euo pipefail
cd "$(dirname "$0")/../.."
release=$(grep -v '^#' tests/compat/release)
git diff --name-only --find-renames -l0 --diff-filter=A "$release" --
git ls-files --others --exclude-standard
