#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# Print the folder in which the programs of the last release are installed.

set -eu
cd "$(dirname "$0")/../../.."
. tests/guest/cache.sh
. tests/system/compat/build.sh

release
