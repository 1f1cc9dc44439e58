#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# module.sh VEHICLE: build hb.ko and the modules of the tests for a vehicle of
# tests/guest/run, and print the build folder, build/VEHICLE. The file .warnings in this
# folder holds what gcc W=1 says about our files. With HB_SPARSE=1, the file .sparse holds
# what sparse says. HB_GCOV=1 builds a module that counts which of its lines run, see
# tests/tools/coverage.
#
# The cache keeps the modules and these two files, so another clone with the same sources builds
# nothing. The objects stay in the clone, in build/VEHICLE/objects.

set -euo pipefail
cd "$(dirname "$0")/../.."
. tests/guest/cache.sh

sources=(VERSION kmod include tests/selftests/modules tests/guest/precompile.mk)
made=('.*' '*.o' '*.ko' '*.mod*' '*.gcno' modules.order 'common.h*')
cache=$HB_CACHE/modules
cache_mb=300

[[ $# -eq 1 ]] || die "usage: module.sh VEHICLE"
vehicle=$1
work=$PWD/build/$vehicle${HB_GCOV:+-gcov}
objects=$work/objects
# These two builds do without the cache. gcovr needs the objects next to the module, and the user wants
# to know whether the module builds on this machine as it is now.
[[ ! ${HB_GCOV:-} && $vehicle != qemu-host ]] || objects=$work

case $vehicle in
uml-*)
	kdir=$(tests/guest/uml/build.sh "${vehicle#uml-}")
	make=(make ARCH=um PAHOLE=false)
	;;
qemu-host)
	kdir=$(tests/guest/qemu/kernel.sh host)/kdir
	# As DKMS builds it. With CONFIG_WERROR, W=1 would fail in the kernel's own headers.
	make=(make CONFIG_DEBUG_INFO= CONFIG_DEBUG_INFO_BTF_MODULES=)
	! grep -qs '^CONFIG_CC_IS_CLANG=y' "$kdir/.config" || make+=(LLVM=1)
	;;
qemu-*)
	kdir=$(tests/guest/qemu/kernel.sh "${vehicle#qemu-}")/kdir
	# Debian's headers name the compiler that built the kernel, but this machine can
	# have another release of gcc. gcc 12 does not know -fmin-function-alignment.
	make=(make CC=gcc CONFIG_CC_HAS_MIN_FUNCTION_ALIGNMENT=
		CONFIG_DEBUG_INFO= CONFIG_DEBUG_INFO_BTF_MODULES=)
	;;
*)
	die "no vehicle $vehicle"
	;;
esac
[[ $vehicle != @(uml-debug|qemu-kasan) ]] || make+=(KCOV_INSTRUMENT=y)
[[ ! ${HB_GCOV:-} ]] || make+=(GCOV_PROFILE=y)
make+=(-C "$kdir" -s)
# W=1 would also run kernel-doc, which needs more of Perl than a minimal Debian has. The lint runs it.
[[ $vehicle == qemu-host ]] || make+=(W=1 cmd_checkdoc=)
make+=(modules)
# The name of a kernel's folder says what the kernel was made from.
recipe="${make[*]} $(gcc --version | sed -n 1p) $(key_of tests/guest/module.sh)"
recipe+=" ${CC:-} ${LLVM:-} ${KCFLAGS:-} ${KCPPFLAGS:-}"
make+=("M=$objects" -j "$(nproc)")

mkdir -p "$work"
exec 9> "$work/.lock"
flock 9

# Another kernel, another compiler or other options build everything again.
if [[ ! -e $work/.made || $(< "$work/.made") != "$recipe $objects" ]]; then
	find "$work" -mindepth 1 ! -name .lock -delete
	echo "$recipe $objects" > "$work/.made"
fi
# Our files have relative names, the kernel's headers have absolute names.
warnings()
{
	sed "s|$objects/||g" | grep -E '^(\.\./)*[^/. ][^ :]*\.[cho]:.*(warning|error)|^WARNING: modpost'
}

# changed_since FILE: a copy can bring an old time of modification, but not an old time of change.
changed_since()
{
	[[ ! -e $1 || $(find "${sources[@]}" -cnewer "$1" -print -quit) ]]
}

# Only a file with another content gets a new time, so make builds just what has changed.
build() (
	rsync -rlpcR --delete "${made[@]/#/--exclude=}" "${sources[@]}" "$objects"
	echo "obj-m += kmod/ tests/selftests/modules/" > "$objects/Kbuild"
	# The newest kernel shows a missing #include, and DKMS does so for the oldest.
	[[ $vehicle == qemu-@(7.3|host) ]] || cat tests/guest/precompile.mk >> "$objects/kmod/Kbuild"
	"${make[@]}" 2>&1 | tee "$objects/.log" >&2
	cd "$objects"
	rm -f .sparse
	# The next build compiles files with a warning again and runs modpost, and so repeats the warning.
	if warnings < .log > .warnings; then
		sed "s|$objects/||g" .log | grep -oE '(kmod|tests)/[^ :]*\.c' | sed 's/c$/o/' |
			xargs -r rm -f
		rm -f Module.symvers
	fi
	[[ ! ${HB_SPARSE:-} ]] ||
		"${make[@]}" C=2 CF=-D__CHECK_ENDIAN__ 2>&1 | { warnings || :; } > .sparse
)

# copy_results FROM TO: rsync replaces each file at once, because a guest may be reading it.
copy_results() (
	cd "$1"
	rsync -cR kmod/hb.ko tests/selftests/modules/*.ko .warnings ${HB_SPARSE:+.sparse} "$2"
)

key()
{
	local pattern others=()
	for pattern in "${made[@]}"; do
		others+=(! -name "$pattern")
	done
	{
		echo "$recipe"
		[[ ! ${HB_SPARSE:-} ]] || sparse --version
		find "${sources[@]}" -xtype f "${others[@]}" -print0 | LC_ALL=C sort -z | xargs -0 sha256sum
	} | key_of -
}

# keep ENTRY: the entries that were not used for the longest time make room for it.
keep()
{
	local old
	rm -rf "$1" "$cache/.part"
	copy_results "$objects" "$cache/.part"
	mv "$cache/.part" "$1"
	# shellcheck disable=SC2012 # these names are plain
	ls -tr "$cache" | while read -r old; do
		[[ $(du -sm "$cache" | cut -f 1) -le $cache_mb ]] || rm -r "${cache:?}/$old"
	done
}

# The lock keeps another clone from removing an entry that this one reads.
fetch_or_build()
{
	local entry
	entry=$cache/$vehicle-$(key)
	mkdir -p "$cache"
	exec 8> "$cache.lock"
	flock 8
	if [[ -d $entry ]]; then
		touch "$entry"
		copy_results "$entry" "$work"
		return
	fi
	flock -u 8
	build
	copy_results "$objects" "$work"
	flock 8
	# After an edit in the meantime, nobody knows which version was built.
	changed_since "$work/.started" || keep "$entry"
}

if [[ ${HB_SPARSE:-} ]] || changed_since "$work/.built"; then
	touch "$work/.started"
	if [[ $objects == "$work" ]]; then
		build
	else
		fetch_or_build
	fi
	mv "$work/.started" "$work/.built"
fi
echo "$work"
