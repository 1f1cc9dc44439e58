#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# ruff.sh FILE...: check these files with ruff. Debian has no ruff, so it comes from
# conda-forge, through micromamba, mamba or conda. Without those, it comes from PATH.

set -eu
cd "$(dirname "$0")/../.."
. tests/guest/cache.sh
version=0.14

fetch()
{
	"$conda" create --quiet --yes --prefix "$1/env" --override-channels --channel conda-forge \
		--no-deps "ruff=$version"
	cp "$1/env/bin/ruff" "$1"
	rm -r "$1/env"
}

conda=$(type -P micromamba mamba conda | head -n 1)
if [[ $conda ]]; then
	ruff=$(cached "ruff/$version" fetch)/ruff
else
	ruff=$(type -P ruff) || die "install ruff or micromamba"
fi
exec "$ruff" check --quiet --output-format concise --no-cache --config tests/lint/ruff.toml "$@"
