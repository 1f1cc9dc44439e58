# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Builds three versions of hb into build/compat: `old` is the release $commit, `new` is this tree,
# and `later` is this tree after later.py. The first two have usr/ as `make install` fills it, and
# `later` has only hbctl there. To source, after tests/guest/cache.sh.

out=$PWD/build/compat
kernel=6.12
commit=$(tail -n 1 tests/system/compat/release)

# module SOURCE INTO: tests/guest/module.sh explains the variables.
module()
{
	local kdir
	kdir=$(tests/guest/qemu/kernel.sh "$kernel")/kdir
	cat tests/guest/precompile.mk >> "$1/kmod/Kbuild"
	make -s -j "$(nproc)" -C "$1" modules KDIR="$kdir" CC=gcc CONFIG_DEBUG_INFO= \
		CONFIG_CC_HAS_MIN_FUNCTION_ALIGNMENT= CONFIG_DEBUG_INFO_BTF_MODULES=
	cp "$1/kmod/hb.ko" "$2"
}

# The examples of libhb stand for the programs that users have built with the release.
released_programs()
{
	local into=$1 example
	mkdir "$into/source"
	git -C "$(git rev-parse --show-toplevel)" archive "$commit" | tar x -C "$into/source"
	# abidiff needs -g, and nothing needs speed.
	make -s -j "$(nproc)" -C "$into/source/hbctl" install O="$into/objects" CFLAGS=-g \
		DESTDIR="$into" PREFIX=/usr
	for example in follow serve; do
		cc -o "$into/$example" "$into/source/hbctl/libhb/examples/$example.c" \
			-I "$into/usr/include" -L "$into/usr/lib" -lhb \
			-Wl,--enable-new-dtags,-rpath,"\$ORIGIN/usr/lib"
	done
	rm -r "$into/objects"
}

released_module()
{
	cp -r "$out/old/source/" "$1/source"
	module "$1/source" "$1"
	rm -r "$1/source"
}

released_golden()
{
	make -s -j "$(nproc)" -C "$out/old/source/tests/unit/hbctl" O="$1/objects" CHECKS=-O0 \
		"$1/objects/golden"
	mv "$1/objects/golden" "$1"
	rm -r "$1/objects"
}

# The name of an entry of the cache. New libraries of the same system can run old programs.
entry()
{
	echo "release/$commit-$1-$(key_of tests/system/compat/build.sh /etc/os-release)"
}

# Print the folder of the release's programs.
release()
{
	git cat-file -e "$commit^{commit}" 2> /dev/null ||
		die "git does not have the released commit $commit;" \
			"clone the whole history, or run 'git fetch --unshallow'"
	cached "$(entry programs)" released_programs
}

# The other stages have built this tree already.
build_programs()
{
	local old
	old=$(release)
	rsync -ac --delete "$old/" "$out/old"
	rm -rf "$out/new"
	flock build/.tools make -s -j "$(nproc)" -C hbctl install DESTDIR="$out/new" PREFIX=/usr
}

# tests/unit/hbctl/golden.c with each hbctl. Both kernels have the attributes of the release.
build_golden()
{
	local old
	old=$(cached "$(entry golden)" released_golden)
	cp "$old/golden" "$out/old"
	mkdir -p "$out/ctl"
	/usr/bin/python3 hbctl/libhb/schema.py \
		"$out/old/source/Documentation/netlink/specs/hb.yaml" > "$out/ctl/tables.c"
	make -s -j "$(nproc)" -C tests/unit/hbctl O="$out/ctl" "$out/ctl/released"
}

# The twin of the released module can be loaded next to this one.
build_modules()
{
	local old linux
	linux=$(tests/guest/qemu/kernel.sh "$kernel")
	old=$(cached "$(entry "${linux##*/}")" released_module)
	cp "$old/hb.ko" "$out/old"
	tests/system/compat/twin.py "$old/hb.ko" "$out/old/ho.ko"
	cc -shared -fPIC -o "$out/old/twin.so" tests/system/compat/twin.c
}

# Files with the same content keep their time, so that make builds only what has changed.
build_later()
{
	local later=$out/later fresh=$out/later/fresh tools flags
	local made=(--exclude={'.*','*.o','*.ko','*.mod*','modules.order','Module.symvers','common.h*'})
	tools=$(tests/guest/uml/source.sh tools)
	rm -rf "$fresh"
	mkdir -p "$fresh"
	rsync -aR "${made[@]}" Makefile Kbuild kmod include hbctl Documentation/netlink \
		tests/lint/generate.sh "$fresh"
	tests/system/compat/later.py "$fresh"
	"$fresh/tests/lint/generate.sh" "$tools" "$fresh"
	rsync -rcp --delete "${made[@]}" "$fresh/" "$later/source"
	make -s -j "$(nproc)" -C "$later/source/hbctl" hbctl O="$later/objects" CFLAGS=-O0
	install -D -t "$later/usr/sbin" "$later/objects/hbctl"
	module "$later/source" "$later"
	read -ra flags < <(pkg-config --cflags --libs libnl-genl-3.0)
	cc -o "$later/ask" -I "$later/source/hbctl/libhb" -I "$later/source/include/uapi" \
		tests/system/compat/ask.c "$later"/objects/libhb/*.o "${flags[@]}"
}
