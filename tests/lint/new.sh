#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# new.sh: print the files that get clang-tidy, -Werror, ruff and mypy. These are all but those of
# version 0.2.0, which is older than these checks. No later release moves this boundary. A file
# that git recognizes as moved is not new.

set -euo pipefail
cd "$(dirname "$0")/../.."
boundary=79587459af9b88647b2819fcf65432dadd9bfd2e
git diff --name-only --find-renames -l0 --diff-filter=A "$boundary" --
git ls-files --others --exclude-standard
