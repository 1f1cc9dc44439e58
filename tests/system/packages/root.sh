# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# A Debian with a kernel and its headers in the folder $tree, for tests that print TAP. To
# source in the top folder of the project.

. tests/guest/cache.sh
. tests/guest/apt.sh

# A script can choose another suite, no kernel, and the network of this machine.
suite=bookworm kernel="linux-image-amd64 linux-headers-amd64 tiny-initramfs" network=

# bootstrap PACKAGES FOLDER: without most drivers, because depmod reads all of them again and again
bootstrap()
{
	local modules='*/lib/modules/*/kernel'
	apt-config dump | grep -E '^Acquire::(https?::|Check-)' > "$2/apt.conf" || :
	INITRD=No mmdebstrap --variant=apt --aptopt "$2/apt.conf" \
		--include "$kernel $1" \
		--dpkgopt force-unsafe-io --dpkgopt "path-exclude=$modules/sound/*" \
		--dpkgopt "path-exclude=$modules/drivers/*" \
		--dpkgopt "path-include=$modules/drivers/*virtio*" \
		"--dpkgopt=path-include=$modules/drivers/net/*"{veth,dummy,macvlan,failover}"*" \
		"$suite" "$2/root.tar" "deb $(apt_mirror) $suite main" "$(apt_security "$suite")"
}

# unpack_root PACKAGES WORD...: users other than root get the rights of root in a user namespace,
# where the script starts again with these words. The cache is theirs, so it is filled before.
unpack_root()
{
	if [[ ! ${ROOT_TAR:-} ]]; then
		ROOT_TAR=$(cached "root/$suite-$({ echo "$kernel $1" && declare -f bootstrap; } | key_of -)" \
			bootstrap "$1")/root.tar
		export ROOT_TAR
		[[ $EUID -eq 0 ]] ||
			exec unshare --map-auto --map-root-user \
				"tests/system/packages/${0##*/}" "${@:2}"
	fi
	work=$(mktemp -d)
	trap 'rm -rf --one-file-system "$work"' EXIT
	tree=$work/tree
	mkdir "$tree"
	tar -xf "$ROOT_TAR" -C "$tree" --numeric-owner --exclude './dev/*'
	# shellcheck disable=SC2034 # for those who source this
	[[ ! $kernel ]] || release=$(ls "$tree/lib/modules")
}

# copy_project FOLDER: as from a source archive
copy_project()
{
	mkdir -p "$1"
	git ls-files -z --cached --others --exclude-standard |
		tar -c --null --ignore-failed-read -T - | tar -x --no-same-owner -C "$1"
}

# inside COMMAND...: in the folder /hb of that Debian, by default without a network
# shellcheck disable=SC2016 # the inner shell expands
inside()
{
	local spaces=(--mount --pid)
	[[ $network ]] || spaces+=(--net)
	unshare "${spaces[@]}" --fork --kill-child sh -c 'mount -t proc proc "$1/proc" &&
		mount --rbind /dev "$1/dev" && exec chroot "$@"' sh "$tree" \
		env -i -C /hb PATH=/usr/local/bin:/usr/sbin:/usr/bin HOME=/root LC_ALL=C.UTF-8 "$@"
}

n=0
# ok WHAT COMMAND...: each test needs those before it, so a failure ends the script.
ok()
{
	local began=$SECONDS status
	set +e
	(set -e; "${@:2}") > "$work/log" 2>&1 < /dev/null
	status=$?
	set -e
	if ((status)); then
		tail -n 60 "$work/log" | sed 's/^/# /'
		printf 'not ok %d %s\n1..%d\n' $((n + 1)) "$1" $((n + 1))
		exit 1
	fi
	echo "ok $((++n)) $1"
	((SECONDS - began < 5)) || echo "# $((SECONDS - began)) s"
}
