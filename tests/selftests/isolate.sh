#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# isolate.sh FILE [ARG...]: run a test file so that it spoils neither the machine nor other
# tests. Each file of this folder starts itself this way.
#
# The file gets an empty /run, /etc/hb and /var/lib/hb. It sees no kernel in /boot and nothing of
# DKMS, because hbctl would miss their modules. All its processes end with it. When a test fails,
# crashes or takes longer than 900 s (TIMEOUT), the file starts again with the next
# test, and with a freshly loaded module. ALONE=1 does so after every test, which shows
# whether a test needs the tests before it.
#
# HB_FIRST tells the file the number of its first test, and HB_TIME_LIMIT its seconds. The file keeps
# one line in the file HB_PROGRESS: the number of the next result, the number of tests, and the
# test that runs.

PATH=$PATH:/usr/sbin:/sbin
KSFT_SKIP=4
NO_AUTOLOAD=/run/modprobe.d/hb-selftests.conf
timeout=${TIMEOUT:-900}
export HB_TIME_LIMIT=$timeout

skip()
{
	printf 'KTAP version 1\n1..0 # SKIP %s\n' "$1"
	exit $KSFT_SKIP
}

# shellcheck disable=SC2016 # the inner shell expands
attempt()
{
	HB_FIRST=$first HB_PROGRESS=$progress timeout --kill-after 30 "$timeout" unshare --mount sh -c '
		mount -t tmpfs -o mode=755 tmpfs /run || exit
		for folder in /etc/hb /boot /var/lib/hb /var/lib/dkms; do
			[ ! -d $folder ] || mount -t tmpfs -o mode=755 tmpfs $folder || exit
		done
		exec "$@"' sh "$@" &
	wait $! 2> /dev/null
}

# A daemon leaves its process group, but keeps its environment. A killed process loses the
# environment early in its exit, so this also waits until the process is a zombie. By then, the
# first process of a PID namespace has ended the others, such as the units of systemd.
end_processes()
{
	local left='' tries pid
	for ((tries = 0; tries < 300; tries++)); do
		left=$(grep -lsxzF "HB_PROGRESS=$progress" /proc/[0-9]*/environ
			for pid in $left; do grep -ls '^State:.[^ZX]' "/proc/$pid/status"; done)
		[[ $left ]] || return 0
		left=$(sort -u <<< "${left//[^0-9$'\n']/}")
		# shellcheck disable=SC2086 # numbers
		kill -KILL $left 2> /dev/null
		sleep 0.1
	done
	echo "# these processes hang in the kernel: ${left//$'\n'/ }"
	return 1
}

# The next attempt loads them again, with their default parameters. A fence holds hb until the
# kernel has removed the namespace of the fence, and the kernel does this in the background.
unload_modules()
{
	local module tries
	for module in hb_stall hb_panic hb_delay hb_freeze ${HB_KO:+hb}; do
		for ((tries = 0; tries < 100; tries++)); do
			[[ -d /sys/module/$module ]] || break
			rmmod "$module" 2> /dev/null || sleep 0.1
		done
	done
}

[[ $EUID -eq 0 ]] || skip "only root may do this"
if [[ -d /sys/module/hb && ! ${HB_VEHICLE:-} ]]; then
	peers=$("${HBCTL:-hbctl}" -j peer show) || skip "hbctl cannot tell whether hb is in use"
	[[ $peers == "[]" ]] || skip "this machine has peers, and the tests would unload its module"
fi
[[ ${HB_KO:-} ]] || HB_KO=$(modinfo -n hb 2> /dev/null)
[[ ! -e $HB_KO ]] || export HB_KO
# Where hb is installed, each request would load it again after a test has unloaded it.
mkdir -p "${NO_AUTOLOAD%/*}" && echo "blacklist hb" > $NO_AUTOLOAD || exit
progress=$(mktemp)
trap 'end_processes; rm -f "$progress" $NO_AUTOLOAD' EXIT
trap 'exit 1' TERM INT HUP

first=1 status=$KSFT_SKIP
while :; do
	: > "$progress"
	attempt "$@"
	code=$?
	[[ $code -ne 124 ]] || echo "# timeout after $timeout s"
	end_processes || code=1
	read -r first total running < "$progress"
	if [[ $running ]]; then
		echo "# the test has ended the file, with exit code $code"
		echo "not ok $((first++)) $running"
		code=1
	fi
	case $status,$code in
	*,"$KSFT_SKIP") ;;
	"$KSFT_SKIP",* | 0,*) status=$code ;;
	esac
	[[ $first && $first -le $total ]] || break
	unload_modules
done
[[ $status -eq 0 || $status -eq $KSFT_SKIP ]] || unload_modules
exit "$status"
