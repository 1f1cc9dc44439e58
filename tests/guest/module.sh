#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# module.sh VEHICLE: build hb.ko and the modules of the tests for a vehicle of
# tests/guest/run, and print the build folder, build/VEHICLE. The file .warnings in this
# folder holds what gcc W=1 and sparse say about our files. HB_GCOV=1 builds a module
# that counts which of its lines run, see tests/coverage.

set -euo pipefail
cd "$(dirname "$0")/../.."
. tests/guest/cache.sh

sources=(VERSION kmod include tests/selftests/modules)

[[ $# -eq 1 ]] || die "usage: module.sh VEHICLE"
vehicle=$1
work=$PWD/build/$vehicle${HB_GCOV:+-gcov}

case $vehicle in
uml-*)
	kdir=$(tests/guest/uml/build.sh "${vehicle#uml-}")
	make=(make ARCH=um PAHOLE=false)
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
# sparse reads the files for one kernel only, because it finds the same for all.
[[ $vehicle != qemu-6.12 ]] || ! command -v sparse > /dev/null ||
	make+=(C=1 CF=-D__CHECK_ENDIAN__)
make+=(-C "$kdir" -s -j "$(nproc)" "M=$work" W=1 modules)

mkdir -p "$work"
exec 9> "$work/.lock"
flock 9

# Another kernel or other options build everything again.
if [[ ! -e $work/.made || $(< "$work/.made") != "${make[*]}" ]]; then
	find "$work" -mindepth 1 ! -name .lock -delete
	echo "${make[*]}" > "$work/.made"
fi
if [[ -e $work/.built && ! $(find "${sources[@]}" -newer "$work/.built" -print -quit) ]]; then
	echo "$work"
	exit
fi

touch "$work/.started"
rsync -aR --delete --exclude={'.*','*.o','*.ko','*.mod*','*.gcno','modules.order'} \
	"${sources[@]}" "$work"
echo "obj-m += kmod/ tests/selftests/modules/" > "$work/Kbuild"
"${make[@]}" 2>&1 | tee "$work/.log" >&2
cd "$work"
sed -i "s|$work/||g" .log
# Our files have relative names, the kernel's headers have absolute names. The next build
# compiles files with a warning again, and so repeats the warning.
if grep -E '^(\.\./)*[^/. ][^ :]*\.[cho]:.*(warning|error)|^WARNING: modpost' .log \
	> .warnings; then
	grep -oE '(kmod|tests)/[^ :]*\.c' .log | sed 's/c$/o/' | xargs -r rm -f
fi
mv .started .built
echo "$work"
