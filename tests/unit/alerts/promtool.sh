#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# promtool.sh: print the path of Prometheus' own tool, which comes from Debian.
# shellcheck disable=SC2317 # cached calls the function.

set -eu
cd "$(dirname "$0")/../../.."
. tests/guest/cache.sh
. tests/guest/apt.sh

unpack()
{
	apt_unpack "$2" "prometheus=$1"
	mv "$2/usr/bin/promtool" "$2"
	rm -r "${2:?}"/{etc,lib,usr,var}
}

tests/guest/deps.sh alerts >&2
version=$(apt_version prometheus)
folder=$(cached "prometheus/$version" unpack "$version")
echo "$folder/promtool"
