# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# What the commands in tests/stages.ini can call. stages.py sets `guest`, `files` and `marked` from
# the table, and `seed` from STAGE@SEED. For `tests/run FILE`, `only` names that file.

: "${guest=}" "${files=}" "${marked=}" "${seed=}" "${only=}"
# This machine's kernel stands in for the usual one.
[[ ! ${HB_KERNEL:-} ]] || guest=${guest/%qemu-6.12/qemu-host}
# The memory that hb uses. Poison in all caches would cost 15 % of the time.
poisoned='hb_*,kmalloc-*,skbuff_*,ip*_dst_cache,net_namespace,UDP*,mm_struct,pid,filp'

# guest COMMAND...: run it in the guest of the stage
guest()
{
	local options
	read -ra options <<< "$guest"
	"${runner:-tests/guest/run}" --quiet --timeout 3000 ${seed:+--seed "$seed"} "${options[@]}" \
		-- "$@"
}

# parallel COMMAND...: for a guest whose CPUs run at the same time. QEMU 7.2 can execute a
# breakpoint that another CPU has already removed from the kernel's code. Only this crash repeats
# the run.
parallel()
{
	local said status=0
	said=$(mktemp -d)
	"$@" > "$said/out" 2> "$said/err" || status=$?
	if grep -q 'int3: 0000' "$said/err"; then
		echo "# QEMU crashed at a removed breakpoint; this is the second run"
		"$@" && status=0 || status=$?
	else
		cat "$said/out"
		cat "$said/err" >&2
	fi
	rm -r "$said"
	return "$status"
}

# The kernel's own netlink client. Without Debian's source of Linux, only the user can name it.
ynl()
{
	[[ ! ${HB_KERNEL:-} ]] || { echo "${KSRC:+$KSRC/tools/net/ynl/pyynl}" && return; }
	echo "$(tests/guest/uml/source.sh tools)/tools/net/ynl/pyynl"
}

# tests_daemons FILE...: one of these files starts a daemon
tests_daemons()
{
	local file
	for file; do
		[[ ! $(compgen -G "tests/daemons/*/$file") ]] || return 0
		[[ ! $(compgen -G "tests/integrations/*/$file") ]] || return 0
	done
	return 1
}

# with_marks FILE...: print the words for tests/selftests/run.sh. Of the files in `marked`, it gets only
# the tests with the mark in_virtual_time, unless TESTS names others.
with_marks()
{
	local file some=()
	for file; do
		if [[ " $marked " == *" $file "* && ! ${TESTS:-} ]]; then
			some+=("$file")
		else
			echo "$file"
		fi
	done
	[[ ${#some[@]} -eq 0 ]] || python3 -B tests/tools/runner/marks.py "${some[@]}"
}

# selftests [FILE...]: run these files, or those of the stage. AMOUNT has variables for them. The
# daemons have ASan and UBSan, unless a measurement sets HB_SANITIZE=no. Their debug kernel
# has only KASAN, because the module's own stages have the other checks.
selftests()
{
	local tests=("$@") amount words runner='' poison=slub_debug=FZP,$poisoned
	read -ra amount <<< "${AMOUNT:-}"
	[[ $# -gt 0 ]] || read -ra tests <<< "$files"
	[[ ${HB_SANITIZE:-} == no ]] || ! tests_daemons "${tests[@]}" ||
		runner=tests/tools/sanitizers/guest
	# QEMU's files may take half of its memory, which these daemons fill at the usual size.
	[[ ! $runner || $guest != *qemu-* ]] || local guest="--mem 1G $guest"
	! tests_daemons "${tests[@]}" || local -x HB_KERNEL_CHECKS=${HB_KERNEL_CHECKS:-kasan}
	# One file gets the guest that it has among the others.
	[[ ! $only ]] || tests=("$only")
	words=$(with_marks "${tests[@]}")
	[[ $words ]] || { echo "${tests[*]}: no test has the mark in_virtual_time" >&2 && return 1; }
	mapfile -t tests <<< "$words"
	# The client comes with the kernel's source, which takes a minute to unpack.
	YNL=
	[[ ${tests[*]} != *.py* ]] || YNL=$(ynl)
	export YNL
	# Two cards on one cable, for cards.py
	export HB_DEVICES="-netdev hubport,id=net0,hubid=0 -device virtio-net-pci,netdev=net0,romfile= \
		-netdev hubport,id=net1,hubid=0 -device virtio-net-pci,netdev=net1,romfile= \
		${more_devices:-}"
	# Freed memory is poisoned, so its use crashes a stock kernel. A crash ends the guest. KASAN
	# needs no poison, and both together are so slow that a storm of packets starves the test.
	[[ $guest != *qemu-kasan ]] || poison=
	HB_APPEND="${HB_APPEND:-} $poison oops=panic" guest \
		env "${amount[@]}" ALONE="${ALONE:-}" ${TESTS:+"TESTS=${TESTS//,/ }"} \
		${pages+"HB_PAGES=$pages"} tests/selftests/run.sh "${tests[@]}"
}

# with_debian FOLDER: the files of the stage, with this Debian for tests/lib/debian_server.py
with_debian()
{
	local installed status=0
	mkdir -p build
	installed=$(mktemp -d -p "$PWD/build")
	flock build/.tools make -s -j "$(nproc)" -C hbctl install DESTDIR="$installed" PREFIX=/usr >&2 &&
		HB_HEIR=$PWD/tests/daemons/units/firmware HB_SANITIZE=no \
		AMOUNT="${AMOUNT:-TIMEOUT=90000} DEBIAN=$1 INSTALLED=$installed" selftests ||
		status=$?
	rm -r "$installed"
	return "$status"
}

# tool_tests [FILE...]: the same for tests that judge hbctl, or the choices of the module. lockdep,
# kmemleak and the tracking of objects are slow, so only the runs with a seed have them.
tool_tests()
{
	[[ $seed ]] || local -x HB_KERNEL_CHECKS=${HB_KERNEL_CHECKS:-kasan}
	selftests "$@"
}

# long_daemon_tests [FILE...]: the same for long tests of daemons that have sanitizers in other stages
# of CI. Sanitizers would add about half to the time, so only the runs with a seed have them.
long_daemon_tests()
{
	[[ $seed ]] || local -x HB_SANITIZE=${HB_SANITIZE:-no}
	selftests "$@"
}

# with_systemd FILE...: for tests/lib/manager.py. The guest's files may take half of its memory, and
# systemd and the daemons with sanitizers fill that half of the usual size.
with_systemd()
{
	guest="--mem 1G $guest"
	HB_FILES="/usr/lib/systemd/systemd $(type -P dbus-daemon busctl | xargs) $*"
	export HB_FILES
}

with_kubernetes()
{
	local programs
	programs=$(tests/integrations/kube/programs.sh)
	AMOUNT="${AMOUNT:-} TIMEOUT=9000 KUBERNETES=$programs"
}

with_helm()
{
	HELM=$(tests/integrations/kube/programs.sh helm)/helm
	export HELM
	AMOUNT="${AMOUNT:-} HELM=$HELM"
}

with_swap()
{
	swap=$(mktemp -p "$PWD/build" swap.XXXXXX)
	trap 'rm -f "$swap"' EXIT
	truncate --size 1G "$swap"
	more_devices="-drive file=$swap,if=virtio,format=raw"
}

# skip TEST REASON: end the stage
skip()
{
	printf '1..1\nok 1 %s # SKIP %s\n' "$1" "$2"
	exit 0
}

# Ends the stage with a skip if the mirror works, but no longer has Debian 11.
need_debian_11()
{
	# shellcheck disable=SC2016 # the inner shell expands
	local ask='. tests/guest/cache.sh; . tests/guest/apt.sh; apt_use "$1"; apt_version libc6'
	! bash -c "$ask" ask bullseye > /dev/null || return 0
	bash -c "$ask" ask trixie > /dev/null || exit
	skip "Debian 11" "the mirror lacks it"
}

# modules VEHICLE...: the module builds without a warning
modules()
{
	local vehicle built warnings n=0
	for vehicle; do
		[[ ! ${HB_KERNEL:-} ]] || vehicle=${vehicle/%qemu-6.12/qemu-host}
		built=$(tests/guest/module.sh "$vehicle")
		warnings=$(< "$built/.warnings")
		if [[ $warnings ]]; then
			printf '# %s\n' "$warnings"
			printf 'not '
		fi
		echo "ok $((++n)) $vehicle"
	done
	echo "1..$n"
}
