# SPDX-License-Identifier: GPL-2.0
# The checks that are switched off:
# - glibc has no memcpy_s() and its relatives.
# - The kernel's headers and the sanitizers use reserved names, such as __u32.
# - C converts integers everywhere, and many functions take two of one type.
# - A program cannot act on a failure of fprintf(stderr) or snprintf().
# - C converts each pointer to void * and back, also a pointer to a pointer.
# - The analyzer does not know the va_start() of C23, and takes each va_list for uninitialized.
# - It does not know the bound of strcspn() either, and reports each call that may get the
#   descriptor -1, although such a call only fails.
# - The values of netlink's enums arrive as integers, and a switch handles only some of them.
# - && and || fix the order of evaluation, and the kernel's style lets an enum repeat a value.
# - The linker and the sanitizers find some functions by their names.
# - cert-err34-c is a second name of bugprone-unchecked-string-to-number-conversion.
# - auto takes no name in parentheses, and checkpatch checks the arguments of macros.
# - programs.py finds circles of includes, and a header that -include names is no circle.
Checks: >
  bugprone-*, cert-*, clang-analyzer-*, misc-*, performance-*, portability-*,
  -clang-analyzer-security.insecureAPI.DeprecatedOrUnsafeBufferHandling,
  -bugprone-reserved-identifier, -cert-dcl37-c, -cert-dcl51-cpp,
  -bugprone-narrowing-conversions, -bugprone-easily-swappable-parameters,
  -bugprone-implicit-widening-of-multiplication-result,
  -cert-err33-c, -misc-include-cleaner,
  -bugprone-multi-level-implicit-pointer-conversion, -clang-analyzer-security.VAList,
  -clang-analyzer-security.ArrayBound, -clang-analyzer-unix.StdCLibraryFunctions,
  -bugprone-switch-missing-default-case, -bugprone-inc-dec-in-conditions, -cert-int09-c,
  -misc-use-internal-linkage, -cert-err34-c, -bugprone-macro-parentheses,
  -misc-header-include-cycle
# Each header is checked as a file of its own, unless it is old or generated.
HeaderFilterRegex: ''
CheckOptions:
  bugprone-unused-return-value.AllowCastToVoid: true
WarningsAsErrors: '*'
