#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# boot.sh NAME JOB: run stock kernel NAME under QEMU with tests/guest/init as init.
# The guest's terminal is stdin and stdout, its kernel log goes to fd 3.  With
# HB_ICOUNT the time is virtual: each instruction takes 2 ns, an idle CPU jumps to
# its next timer, and HB_SEED chooses the random numbers.  Else KVM is used if
# it works here, or as HB_KVM=0|1 says.
# There is no network card unless HB_DEVICES, further words for QEMU, bring one.
# HB_APPEND are further words for the kernel.

set -eu
cd "$(dirname "$0")/../../.."
. tests/guest/qemu/program.sh

name=$1 job=$2
kernel=$(tests/guest/qemu/kernel.sh "$name")
tests/guest/qemu/initramfs.sh "$name" "$job" "$TMPDIR/initramfs"

use_kvm()
{
	case ${HB_KVM:-} in
	0) false ;;
	1) true ;;
	*) tests/guest/qemu/kvm.sh "$kernel/vmlinuz" ;;
	esac
}

# The guest runs this machine's programs. Those of RHEL 9 need x86-64-v2, and those of RHEL 10 need
# v3. Elsewhere, threads get no cmpxchg16b, because QEMU 7.2 can put an address into the flags when
# that instruction fails.
case $(gcc -dM -E - < /dev/null) in
*__AVX2__*) plain_cpu=max,-la57 full_cpu=max ;;
*__SSE4_2__*) plain_cpu=qemu64,+rdrand,+ssse3,+sse4.1,+sse4.2,+popcnt full_cpu=max ;;
*) plain_cpu=qemu64,+rdrand full_cpu=max,-cx16 ;;
esac
# Several CPUs that run by turns meet the same fault of cmpxchg16b.
[[ $plain_cpu != qemu64,* || ${HB_SMP:-1} -eq 1 ]] || plain_cpu+=,-cx16

# Tests of cryptography and keys of modules take four tenths of the boot's time. FIPS mode
# panics without the keys.
spared=jent_mod_init,init_encrypted
[[ ${HB_APPEND:-} == *fips=1* ]] || spared+=,load_system_certificate_list
append=(
	# a program at another address is translated anew: 2 to 3 times slower
	norandmaps
	"initcall_blacklist=$spared"
	cryptomgr.notests
	# The kernel's loop for entropy can starve the other CPUs in virtual time.
	random.trust_cpu=on
	console=ttyS0 quiet panic=-1 nokaslr tsc=reliable
	printk.devkmsg=on dummy.numdummies=0 ifb.numifbs=0 bonding.max_bonds=0
	fb_tunnels=none hb_tty=ttyS1 hb_job=/job "hb_term=${TERM:-dumb}"
	${HB_SHELL:+hb_shell=1} "${HB_APPEND:-}"
)
args=(
	-M q35 -m "${HB_MEM:-512M}" -nodefaults -display none -no-reboot
	-kernel "$kernel/vmlinuz" -initrd "$TMPDIR/initramfs"
	-serial file:/dev/fd/3
	-chardev "stdio,id=terminal,signal=off"
	-serial chardev:terminal
)
if [[ ${HB_ICOUNT:-} ]]; then
	# In QEMU 7.2, a CPU that spins without PAUSE starves the others. Older kernels wait like
	# this for a CPU that starts, so tests/guest/init starts their CPUs.
	[[ ${HB_SMP:-1} == 1 ]] || grep -qs HOTPLUG_CORE_SYNC=y "$kernel/kdir/include/config/auto.conf" ||
		append+=(maxcpus=1 hb_throttle=1)
	args+=(
		-smp "${HB_SMP:-1}" -accel "tcg,thread=single" -icount "shift=1,sleep=off"
		-cpu "$plain_cpu" -seed $((42 + ${HB_SEED:-0}))
		-rtc "base=2026-01-01,clock=vm"
	)
elif use_kvm; then
	args+=(-smp "${HB_SMP:-2}" -accel kvm -cpu host)
else
	# With threads, a CPU that runs into code which another one is patching
	# crashes on QEMU 7.2, and booting patches what every tick runs through.
	append+=(maxcpus=1)
	args+=(-smp "${HB_SMP:-2}" -accel "tcg,thread=multi" -cpu "$full_cpu")
fi
args+=(-append "${append[*]}")
# Devices that whoever calls wants: words, as the rest of a command line
read -ra devices <<< "${HB_DEVICES:-}"
args+=("${devices[@]}")

exec setpriv --pdeathsig KILL "$QEMU" "${args[@]}" 2>&3
