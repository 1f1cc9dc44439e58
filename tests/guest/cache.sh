# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# A store of things that are slow to make, outside the checkout.  The name of
# an entry says what it was made from, so an entry never changes: it is made in
# a scratch folder and renamed when whole, under a lock of its own.  To source.

# On Debian, the PATH of ordinary users lacks depmod and tc.
PATH=$PATH:/usr/sbin:/sbin
HB_CACHE=${HB_CACHE:-${XDG_CACHE_HOME:-~/.cache}/hb}

# If ccache is installed, its folder has the names of the compilers. The user's own cache of objects
# stays as it is. ccache leaves files with a precompiled header, such as the module's, to gcc. Its
# option for them would miss the change of a macro.
for ccache_folder in /usr/lib/ccache{,/bin} /usr/lib64/ccache; do
	[[ ! -x $ccache_folder/gcc || $PATH == "$ccache_folder":* ]] || PATH=$ccache_folder:$PATH
done
# Without the depend mode, each miss runs the preprocessor twice, which slows a cold build.
export CCACHE_DIR=$HB_CACHE/ccache CCACHE_MAXSIZE=1G CCACHE_DEPEND=1 CCACHE_SLOPPINESS=
# An object serves every clone. Its debug information names the folder of the clone that compiled it.
CCACHE_BASEDIR=$(realpath "${BASH_SOURCE[0]%/*}/../..")
export CCACHE_BASEDIR CCACHE_NOHASHDIR=1

die()
{
	printf '%s: %s\n' "${0##*/}" "$*" >&2
	exit 1
}

say()
{
	printf '%s: %s\n' "${0##*/}" "$*" >&2
}

# key_of FILE...: a short name for the content of these files
key_of()
{
	cat -- "$@" | sha256sum | cut -c1-12
}

# cached NAME COMMAND [ARG...]: print the folder of entry NAME; if there is
# none, COMMAND fills the empty folder which is given to it as last argument.
# Never call it in a condition: bash would not stop COMMAND at its first error.
cached()
{
	local entry=$HB_CACHE/$1
	shift
	[[ -d $entry ]] || cache_fill "$entry" "$@" >&2
	[[ -d $entry ]] || die "could not make $entry"
	echo "$entry"
}

cache_fill() (
	set -euo pipefail
	entry=$1
	shift
	export CCACHE_DISABLE=1		# an entry is made only once
	mkdir -p "${entry%/*}"
	exec 9> "$entry.lock"
	flock 9
	[[ ! -d $entry ]] || exit 0
	rm -rf "$entry.part"
	mkdir "$entry.part"
	"$@" "$entry.part"
	mv -T "$entry.part" "$entry"
)
