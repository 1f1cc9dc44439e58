# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Packages of other Debian suites, by an apt configuration of our own inside the
# cache: the machine's lists, state and archives are neither used nor changed, and so
# its locks do not matter.
# The archive's address and apt's network settings are the machine's.  To source
# after cache.sh.

APT_KEYRING=/usr/share/keyrings/debian-archive-keyring.gpg
APT_MAX_AGE=7		# days before the lists are read again

# apt_use SUITE: the other functions take their packages from this suite. Each suite has lists of
# its own, so one that the mirror has dropped cannot make the others fail.
apt_use()
{
	APT_SUITE=$1
	APT_HOME=$HB_CACHE/suites/$1
	apt_options=(
		-o "Dir::State=$APT_HOME/state"
		-o "Dir::State::status=$APT_HOME/status"
		-o "Dir::Cache=$APT_HOME/cache"
		-o "Dir::Etc::sourcelist=$APT_HOME/sources.list"
		-o "Dir::Etc::sourceparts=/dev/null"
		-o "Dir::Etc::preferences=/dev/null"
		-o "Dir::Etc::preferencesparts=/dev/null"
		-o "Dir::Cache::pkgcache=pkgcache.bin"
		-o "Dir::Cache::srcpkgcache=srcpkgcache.bin"
		-o "APT::Sandbox::User="
		-o "Acquire::Languages=none"
	)
}

apt_use bookworm

# The Debian mirror of this machine's apt. Ubuntu has none.
apt_mirror()
{
	local site=${DEBIAN_MIRROR:-}
	[[ $site ]] || site=$(apt-get indextargets --format "\$(SITE)" \
		'Origin: Debian' 'Label: Debian' 'Created-By: Packages' |
		sort -u | head -n 1)
	[[ $site ]] || die "apt knows no Debian mirror here: set DEBIAN_MIRROR to the URL of one"
	echo "$site"
}

# The line for sources.list of the security archive of this suite. Only there, Debian 12 has clang 22.
apt_security()
{
	local site
	site=$(apt-get indextargets --format "\$(SITE)" \
		'Origin: Debian' 'Label: Debian-Security' 'Created-By: Packages' | sort -u | head -n 1)
	[[ $site ]] || site=$(apt_mirror)-security
	echo "deb $site $1-security main"
}

apt_fresh()
{
	[[ -n $(find "$APT_HOME/updated" -mtime "-$APT_MAX_AGE" 2> /dev/null) ]]
}

apt_update() (
	mkdir -p "$APT_HOME"/{state/lists/partial,cache/archives/partial}
	exec 9> "$APT_HOME/lock"
	flock --nonblock 9 || { say "waiting for another program that reads apt's lists" && flock 9; }
	! apt_fresh || exit 0
	: > "$APT_HOME/status"
	mirror=$(apt_mirror) || exit
	# Backports depend on the packages of their release.
	printf "deb [signed-by=$APT_KEYRING] $mirror %s main\n" "${APT_SUITE%-backports}" "$APT_SUITE" |
		uniq > "$APT_HOME/sources.list"
	apt-get "${apt_options[@]}" -o APT::Update::Error-Mode=any \
		-qq update 2> "$APT_HOME/errors" ||
		{ head -n 1 "$APT_HOME/errors" >&2 && exit 1; }
	rm -rf "$APT_HOME/versions"
	mkdir "$APT_HOME/versions"
	touch "$APT_HOME/updated"
)

# apt_version PACKAGE [SUITE]: the version that the suite has now. Without a network, the version
# that it had. For backports, SUITE can name their release.
apt_version()
{
	set -- "$1" "${2:-$APT_SUITE}"
	local memo=$APT_HOME/versions/$1@$2
	apt_fresh || apt_update || [[ -s $memo ]] ||
		die "Set DEBIAN_MIRROR to a Debian mirror that this machine can reach." \
			"With HB_KERNEL=$(uname -r), 'make demo' and 'make test' need none."
	# Another stage may read the file at this moment.
	[[ -s $memo ]] ||
		{ apt_ask_version "$1" "$2" > "$memo.$BASHPID" && mv "$memo.$BASHPID" "$memo"; }
	[[ -s $memo ]] || die "no package $1 in $2"
	cat "$memo"
}

apt_ask_version()
{
	apt-cache "${apt_options[@]}" madison "$1" |
		awk -F ' *[|] *' -v suite="$2/main" \
			'index($3, " " suite " ") { print $2; exit }' | tr -d ' '
}

# apt_depends PACKAGE VERSION: the names it depends on directly
apt_depends()
{
	apt-cache "${apt_options[@]}" show "$1=$2" |
		sed -n 's/^Depends: //p' | tr ',' '\n' |
		sed 's/^ *//; s/[ |(].*//'
}

# apt_unpack FOLDER PACKAGE=VERSION...: download and unpack there
apt_unpack()
{
	local into=$1 deb
	shift
	mkdir -p "$into/.debs"
	(cd "$into/.debs" && apt-get "${apt_options[@]}" -qq download "$@" >&2)
	for deb in "$into"/.debs/*.deb; do
		dpkg-deb -x "$deb" "$into"
	done
	rm -r "$into/.debs"
}

# apt_closure PACKAGE...: these and all they depend on, as PACKAGE=VERSION
apt_closure()
{
	apt-get "${apt_options[@]}" -qq --simulate --no-install-recommends \
		-t "$APT_SUITE" install "$@" |
		sed -n 's/^Inst \([^ ]*\) (\([^ ]*\) .*/\1=\2/p'
}
