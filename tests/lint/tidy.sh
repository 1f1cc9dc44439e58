#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# tidy.sh FILE: check a file of C for user space with gcc -Werror and with clang-tidy. If HB_TIDY
# is set, a file that is not among its lines gets only the warnings of gcc's parser. A file of
# hbctl/ that has an object in HB_OBJECTS has passed gcc already.
#
# The search of paths takes most of the time, so it gets a fortieth of its usual budget, except with
# LINT=deep.

set -eu
cd "$(dirname "$0")/../.."
file=$1

# hbctl's flags, whose folders are relative to hbctl/. The headers of libraries get no lint.
read -ra flags <<< "$(echo "${HB_FLAGS:-$(make -s --no-print-directory -C hbctl flags)}" |
	sed -E 's| -I([^/])| -Ihbctl/\1|g; s| -I/| -isystem /|g')"
flags+=(-Ihbctl -O2 -Werror)
case $file in
hbctl/daemons/witness/config.[ch] | tests/unit/hbctl/* | tests/unit/forecast/[!c]* | \
	tests/unit/forecast/compare.c) ;;
hbctl/daemons/witness/* | tests/unit/* | tests/fuzz/core_* | tests/daemons/witness/* | \
	tests/bench/mirror.c)
	mapfile -t headers < <(make -s --no-print-directory -C tests/unit flags | xargs -n 1)
	# The module's files follow the rules of the kernel.
	flags+=("${headers[@]}" -I. -Itests/unit -Wno-pointer-sign -Wno-unused-parameter
		-Wno-sign-compare)
	;;
tests/bench/count.c) flags+=(-Wno-unused-parameter) ;;
tests/selftests/latency.c) flags+=(-Ihbctl/libhb -Itests/selftests/include) ;;
hbctl/libhb/examples/* | hbctl/examples/* | tests/system/compat/* | tests/bench/*)
	flags+=(-Ihbctl/libhb)
	;;
tests/daemons/* | tests/integrations/*) flags+=(-I.) ;;
tests/selftests/*) flags+=(-Itests/selftests/include) ;;
esac
[[ $file != *.h ]] || flags+=(-Wno-unused-function)

# gcc reads the files of the witness again, because make switches some warnings off for them.
name=${file#hbctl/} gcc=${HB_COMPILER:-$(hbctl/find-compiler)}
[[ $name != *.c || $name == daemons/witness/* || ! -e ${HB_OBJECTS:-/none}/${name%.c}.o ]] || gcc=true
grep -qxF "$file" <<< "${HB_TIDY-$file}" || exec "$gcc" "${flags[@]}" -x c -fsyntax-only "$file"

budget=(-Xclang -analyzer-config -Xclang max-nodes=5625)
[[ ${LINT:-} != deep ]] || budget=()

status=0
"$gcc" "${flags[@]}" -x c -S -o /dev/null "$file" || status=1
clang-tidy-22 --quiet --config-file=tests/lint/clang-tidy.yaml "$file" -- -x c "${flags[@]}" \
	"${budget[@]}" 2> /dev/null || status=1
exit $status
