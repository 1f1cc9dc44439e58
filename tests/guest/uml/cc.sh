#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# cc.sh ARG...: gcc for the debug kernel itself, which a cold CI has to build. Modules get the plain
# gcc with all checks. Run in the build folder.

shopt -s extglob
object=${*: -2:1} source=${*: -1}
# The parts of User-Mode Linux that run on the host's libc lack KBUILD_MODNAME.
[[ $source == *.c && $* == *-DKBUILD_MODNAME* && $* == *" -c -o "* ]] || exec gcc "$@"

# KASAN stays wherever the kernel reads or writes the memory of a module.
case $object in
fs/file*.o | fs/[np]*fs.o | fs/seq_file.o | drivers/net/* | drivers/watchdog/*) kasan=yes ;;
arch/* | block/* | drivers/* | fs/* | init/* | ipc/* | mm/* | security/* | \
	kernel/trace/* | kernel/context_tracking.o | lib/debugobjects.o) kasan= ;;
*) kasan=yes ;;
esac

# gcc compiles a call of KASAN's check faster than the inlined check. So only the code that runs
# most has the checks inline.
case $object in
net/core/@(dev|skbuff).o | kernel/@(locking|rcu|sched|time)/* | lib/@(list_debug|maple_tree|rbtree|xarray).o | \
	lib/@(radix-tree|string).o | fs/file*.o) inline=10000 ;;
*) inline=0 ;;
esac

flags=() depends='' names=
for word in "${@:1:$#-4}"; do
	case $word in
	-fsanitize=kernel-address | -fasan-shadow-offset=*) [[ ! $kasan ]] || flags+=("$word") ;;
	-fsanitize=*) ;;
	asan-stack=1) flags+=(asan-stack=0) ;;
	asan-instrumentation-with-call-threshold=*) flags+=("${word%=*}=$inline") ;;
	-DKBUILD_* | -D__KBUILD_*) word=${word#-D} && names+="#define ${word/=/ }"$'\n' ;;
	-Wp,-MMD,*) depends=$word ;;
	*) flags+=("$word") ;;
	esac
done
printf %s "$names" > "$object.h"

compile()
{
	gcc "$@" "${flags[@]}" "$depends" -w -include "$object.h" -c -o "$object" "$source"
}

# gcc spends a third of its time on the same headers, so it reads them once for each set of flags.
# The names of a file come later, because gcc refuses such a header if a macro differs.
precompile()
{
	{
		printf '#define KBUILD_%s "kernel"\n' MODNAME BASENAME
		printf '#include <%s.h>\n' linux/{compiler-version,kconfig,compiler_types} "${headers[@]}"
		printf '#undef %s\n' KBUILD_{MODNAME,BASENAME} __LINUX_COMPILER_VERSION_H
	} > "$common"
	gcc "${flags[@]/%*\/compiler-version.h//dev/null}" -x c-header -o "$common.gch" "$common"
}

headers=(linux/{module,mm,fs,slab,uaccess,interrupt,sched/signal,seq_file})
case $object in
net/* | drivers/net/*) headers+=(net/{sock,ip,ipv6,netlink}) ;;
block/* | drivers/* | fs/* | ipc/* | kernel/* | mm/*) ;;
*) headers=() ;;
esac
# A macro before the first #include may be meant for the headers.
if [[ ${headers[0]} ]] &&
	awk '/^#include/ { exit } /^# *(define|undef)/ && !/pr_fmt/ { exit 1 }' "$source"; then
	# Each folder has its own -I.
	common=precompiled/$(cksum <<< "${flags[*]/#-I*} ${headers[*]}")
	common=${common% *}.h
	mkdir -p precompiled
	# shellcheck disable=SC2015 # flock only waits.
	{ flock 9 && [[ -e $common ]] || precompile; } 9> "$common.lock"
	# A file fails if it uses a name that one of the further headers has too.
	compile -include "$common" 2> /dev/null && exit
fi
compile
