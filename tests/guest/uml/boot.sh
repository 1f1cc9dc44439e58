#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# boot.sh NAME JOB: run User-Mode Linux with the host's root (read-only) and
# tests/guest/init as init. The guest's terminal is stdin and stdout. The kernel log goes
# to fd 3. The guest's memory is a file in $TMPDIR.
#
# Sleeping takes no time. With HB_ICOUNT, work takes no time either, so a run repeats
# exactly, but time stands still while any process is busy. Without HB_ICOUNT, the kernel
# `fast` runs in real time, at the speed of this processor, unless HB_SKIP_SLEEP is set.
#
# With HB_KERNEL_CHECKS=kasan, the kernel `debug` runs without lockdep, kmemleak and the
# tracking of objects. HB_HEIR names a program that becomes PID 1 when the job begins.

set -eu
cd "$(dirname "$0")/../../.."
. tests/guest/cache.sh

# The guest's kernel and its processes run by turns, and wake each other at each system call. That
# takes half the time on one CPU. A lock keeps two guests from choosing the same one.
pin()
{
	local cpu
	for cpu in $(/usr/bin/python3 -Sc 'import os; print(*os.sched_getaffinity(0))'); do
		exec 9> "$HB_CACHE/cpu-$cpu.lock"
		! flock -n 9 || { taskset -cp "$cpu" $$ > /dev/null && return; }
	done
	exec 9>&-
}

job=$2
kernel=$(tests/guest/uml/build.sh "$1")

args=(
	"mem=${HB_MEM:-1G}" seccomp=on
	root=none rootfstype=hostfs rootflags=/ ro
	"uml_dir=$TMPDIR" noreboot panic=-1 quiet
	con=null con0=fd:3 "con1=fd:0,fd:1" console=tty0
	dummy.numdummies=0 ifb.numifbs=0 bonding.max_bonds=0 fb_tunnels=none
	printk.devkmsg=on kunit.enable=1 kunit.autorun=1 "init=$PWD/tests/guest/init"
	hb_overlay=1 hb_tty=tty1 "hb_job=$job" "hb_term=${TERM:-dumb}"
	${HB_SHELL:+hb_shell=1} ${HB_HEIR:+"hb_heir=$HB_HEIR"}
)
[[ $1 == fast && ! ${HB_ICOUNT:-}${HB_SKIP_SLEEP:-} ]] ||
	args+=("time-travel${HB_ICOUNT:+=inf-cpu}" time-travel-start=1767225600000000000)
if [[ $1 == debug && ${HB_KERNEL_CHECKS:-all} == kasan ]]; then
	args+=(kasan_multi_shot debug_locks=0 kmemleak=off no_debug_objects)
elif [[ $1 == debug ]]; then
	# slab_debug switches off SLUB's caches of free objects (sheaves). Their stale
	# pointers hide most leaks from kmemleak.
	args+=(kasan_multi_shot slab_debug=F)
fi

# Simulated time takes its random numbers from this seed, see random.patch
export UML_RANDOM_SEED="${HB_SEED:-0}"
ulimit -c 0
[[ ${args[*]} != *time-travel* ]] || pin
exec setpriv --pdeathsig KILL "$kernel/linux" "${args[@]}" 2>&3
