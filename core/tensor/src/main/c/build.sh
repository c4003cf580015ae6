#!/bin/sh
# Compiles the kernels for Linux on x86-64, once for each instruction set. Without a compiler, Hone uses its Java kernels.
# usage: build.sh CLASSES_FOLDER [emulated]      CC names the compiler; "emulated" builds only the variant for tests
set -eu
here=$(dirname -- "$0")
folder=$1/dev/hone/natives/linux-x86_64
compiler=${CC:-$(command -v cc || command -v gcc || command -v clang || true)}
if [ "$(uname -sm)" != 'Linux x86_64' ] || [ -z "$compiler" ]; then
    echo 'The native kernels need Linux on x86-64 and a C compiler. Hone will use its Java kernels.'
    exit 0
fi
mkdir -p "$folder"

# Without the C library, the result loads on every distribution.
compile() {
    library=$folder/libhone-$1.so
    if [ -f "$library" ] && [ -z "$(find "$here" -type f -newer "$library")" ]; then return; fi
    # shellcheck disable=SC2086
    if $compiler -O2 -std=gnu11 -Wall -Wextra -fwrapv -ffp-contract=off -fno-stack-protector -fPIC -shared -nostdlib \
        -Wl,-z,noexecstack -mavx2 -mfma -mf16c $2 -o "$library.part" "$here/kernels.c" "$here/products.c"; then
        mv "$library.part" "$library"
    else
        rm -f "$library" "$library.part"
        echo "$compiler could not compile the native kernels for $1. Hone will use other kernels."
    fi
}
if [ "${2-}" = emulated ]; then
    compile emulated '-DEMULATED -Og -Wno-psabi'
    exit
fi
compile avx2 ''
compile avx512 '-mavx512f -mavx512bw'
compile avx512vnni '-mavx512f -mavx512bw -mavx512vnni'
compile avx512bf16 '-mavx512f -mavx512bw -mavx512vnni -mavx512bf16'
