# SPDX-License-Identifier: GPL-2.0
# The checks that are switched off:
# - glibc has no memcpy_s() and its relatives.
# - The kernel's headers and the sanitizers use reserved names, such as __u32.
# - C converts integers everywhere, and many functions take two of one type.
# - A program cannot act on a failure of fprintf(stderr) or snprintf().
Checks: >
  bugprone-*, cert-*, clang-analyzer-*, misc-*, performance-*, portability-*,
  -clang-analyzer-security.insecureAPI.DeprecatedOrUnsafeBufferHandling,
  -bugprone-reserved-identifier, -cert-dcl37-c, -cert-dcl51-cpp,
  -bugprone-narrowing-conversions, -bugprone-easily-swappable-parameters,
  -bugprone-implicit-widening-of-multiplication-result,
  -cert-err33-c, -misc-include-cleaner
WarningsAsErrors: '*'
