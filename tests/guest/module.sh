#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# module.sh VEHICLE: build hb.ko and the modules of the tests for a vehicle of
# tests/guest/run, and print the build folder, build/VEHICLE. The file .warnings in this
# folder holds what gcc W=1 says about our files. With HB_SPARSE=1, the file .sparse holds
# what sparse says. HB_GCOV=1 builds a module that counts which of its lines run, see
# tests/tools/coverage.

set -euo pipefail
cd "$(dirname "$0")/../.."
. tests/guest/cache.sh

sources=(VERSION kmod include tests/selftests/modules tests/guest/precompile.mk)

[[ $# -eq 1 ]] || die "usage: module.sh VEHICLE"
vehicle=$1
work=$PWD/build/$vehicle${HB_GCOV:+-gcov}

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
make+=(-C "$kdir" -s "M=$work")
# W=1 would also run kernel-doc, which needs more of Perl than a minimal Debian has. The lint runs it.
[[ $vehicle == qemu-host ]] || make+=(W=1 cmd_checkdoc=)
make+=(modules)

mkdir -p "$work"
exec 9> "$work/.lock"
flock 9

# Another kernel or other options build everything again.
if [[ ! -e $work/.made || $(< "$work/.made") != "${make[*]}" ]]; then
	find "$work" -mindepth 1 ! -name .lock -delete
	echo "${make[*]}" > "$work/.made"
fi
make+=(-j "$(nproc)")
# Our files have relative names, the kernel's headers have absolute names.
warnings()
{
	sed "s|$work/||g" | grep -E '^(\.\./)*[^/. ][^ :]*\.[cho]:.*(warning|error)|^WARNING: modpost'
}

build()
{
	touch "$work/.started"
	rsync -aR --delete --exclude={'.*','*.o','*.ko','*.mod*','*.gcno','modules.order','common.h*'} \
		"${sources[@]}" "$work"
	echo "obj-m += kmod/ tests/selftests/modules/" > "$work/Kbuild"
	# The newest kernel shows a missing #include, and DKMS does so for the oldest.
	[[ $vehicle == qemu-@(7.3|host) ]] || cat tests/guest/precompile.mk >> "$work/kmod/Kbuild"
	"${make[@]}" 2>&1 | tee "$work/.log" >&2
	cd "$work"
	# The next build compiles files with a warning again, and so repeats the warning.
	if warnings < .log > .warnings; then
		sed "s|$work/||g" .log | grep -oE '(kmod|tests)/[^ :]*\.c' | sed 's/c$/o/' |
			xargs -r rm -f
	fi
	mv .started .built
}

if [[ ! -e $work/.built || $(find "${sources[@]}" -newer "$work/.built" -print -quit) ]]; then
	build
fi
if [[ ${HB_SPARSE:-} ]]; then
	"${make[@]}" C=2 CF=-D__CHECK_ENDIAN__ 2>&1 | { warnings || :; } > "$work/.sparse"
fi
echo "$work"
