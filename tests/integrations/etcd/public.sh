#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# libhb is enough for a cluster manager: hb-etcd builds from the installed header and the shared
# library, in a tree that has nothing else of libhb. Prints TAP.

set -eu
cd "$(dirname "$0")/../../.."
tree=$(mktemp -d)
trap 'rm -rf "$tree"' EXIT

echo 1..1
compiler=$(hbctl/find-compiler)
mkdir -p build
flock build/.tools make -s -C hbctl install-lib DESTDIR="$tree" PREFIX=/usr >&2
(cd hbctl && cp -r --parents integrations/{etcd,clients} "$tree" &&
	cd common && cp -r --parents runtime base state/{cgroup,daemons,process}.[ch] "$tree")
cd "$tree"
rm runtime/file.c
mkdir libhb
ln -s ../usr/include/libhb.h libhb
# shellcheck disable=SC2046 # pkg-config prints several words.
$compiler -std=gnu23 -D_GNU_SOURCE -DHB_VERSION='"public"' -I. -Iusr/include -o hb-etcd \
	integrations/etcd/*.c runtime/*.c state/*.c integrations/clients/{http,etcd,etcdctl,outcome,reply}.c \
	base/{array,clock,dkms,duration,file,guess,message,parse,protect,remedy,symptom,text,typed}.c \
	-Lusr/lib -lhb -lresolv $(pkg-config --cflags --libs libsystemd libcurl jansson) >&2
[[ $(LD_BIND_NOW=1 LD_LIBRARY_PATH=usr/lib ./hb-etcd --version) == "hb-etcd public" ]]
echo "ok 1 - hb-etcd needs only the public libhb"
