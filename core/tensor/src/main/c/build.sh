#!/bin/sh
# Compiles the kernels, once for each instruction set of the platform. Without a compiler, Hone uses libtorch and Java instead.
# usage: build.sh CLASSES_FOLDER [TARGET]      CC names the compiler
# TARGET is linux-arm64 or macosx-arm64 for a cross compiler, or "emulated" for the variant of the tests.
set -eu
here=$(dirname -- "$0")
compiler=${CC:-$(command -v cc || command -v gcc || command -v clang || true)}
# Without the C library, the result loads on every distribution.
flags='-nostdlib -Wl,-z,noexecstack'
suffix=so
case ${2:-$(uname -sm)} in
    'Linux x86_64' | emulated) platform=linux-x86_64 flags="$flags -mavx2 -mfma -mf16c" ;;
    linux-arm64) platform=linux-arm64 flags="$flags -Wno-psabi" ;;
    Darwin* | macosx-arm64)
        platform=macosx-arm64 flags='-arch arm64' suffix=dylib
        # Without the command line tools, Apple's cc only opens a dialog.
        if [ -z "${CC-}" ] && ! xcode-select -p >/dev/null 2>&1; then compiler=; fi
        ;;
    *) compiler= ;;
esac
if [ -z "$compiler" ]; then
    echo 'The native kernels need a C compiler, on Linux x86-64 or Apple silicon. Hone will use its Java kernels.'
    exit 0
fi
folder=$1/dev/hone/natives/$platform
mkdir -p "$folder"

compile() {
    library=$folder/libhone-$1.$suffix
    if [ -f "$library" ] && [ -z "$(find "$here" -type f -newer "$library")" ]; then return; fi
    # Most of the build waits for javac, which runs at the same time.
    # shellcheck disable=SC2086
    if nice $compiler -O2 -std=gnu11 -Wall -Wextra -fwrapv -ffp-contract=off -fno-stack-protector -fPIC -shared \
        $flags $2 -o "$library.part" "$here"/*.c; then
        mv "$library.part" "$library"
    else
        rm -f "$library" "$library.part"
        echo "$compiler could not compile the native kernels for $1. Hone will use other kernels."
    fi
}
if [ "${2-}" = emulated ]; then
    compile emulated '-DEMULATED -Og -Wno-psabi'
elif [ "$platform" = linux-x86_64 ]; then
    compile avx2 '' &
    compile avx512 '-mavx512f -mavx512bw' &
    compile avx512vnni '-mavx512f -mavx512bw -mavx512vnni' &
    compile avx512bf16 '-mavx512f -mavx512bw -mavx512vnni -mavx512bf16' &
    wait
else
    compile neon ''
fi
