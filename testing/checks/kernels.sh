#!/usr/bin/env bash
# Runs the property tests of the native kernels under AddressSanitizer. Needs gcc.
# usage: testing/checks/kernels.sh
set -euo pipefail
cd "$(dirname "$0")/../.."
built=packaging/natives/target/classes/dev/hone/natives
trap 'rm -rf "$built"' EXIT # the next build compiles the library without the sanitizer
rm -rf "$built"
HONE_CFLAGS='-g -fsanitize=address' core/tensor/src/main/c/build.sh packaging/natives/target/classes
# The JVM handles SIGSEGV itself, and keeps its memory until the end.
LD_PRELOAD=$(gcc -print-file-name=libasan.so) ASAN_OPTIONS=handle_segv=0:detect_leaks=0:alloc_dealloc_mismatch=0 \
    ./mvnw -B -ntp -pl :hone-tensor -am test -Dtest='Native*Test' -Dsurefire.failIfNoSpecifiedTests=false
