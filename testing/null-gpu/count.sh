#!/usr/bin/env bash
# Counts launches and bytes of training steps on the null device, and estimates their time on an H100.
# usage: count.sh LIB [NULL_GPU_FOLDER]    LIB has the jars of the build to count, as an unpacked archive does
# Run the tests of this module first: they set up the device and compile Traffic.java. CLASSPATH can name other classes.
set -euo pipefail
[ -d "${1-}" ] || { sed -n 2,4p "$0" >&2; exit 2; }
here=$(dirname "$(readlink -f "$0")")
lib=$(readlink -f "$1")
folder=$(readlink -f "${2:-$HOME/.cache/hone/null-gpu}")
torch=$folder/cache/pytorch-linux-x86_64-gpu.jar/org/bytedeco/pytorch/linux-x86_64-gpu
[ -d "$torch" ] || { echo "$folder has no null device: run the tests of testing/null-gpu first" >&2; exit 2; }
counter=$folder/libcounting.so
if ! [ "$counter" -nt "$here/src/main/c/counting.cpp" ]; then
    g++ -std=c++17 -O1 -DNDEBUG -shared -fPIC -isystem "$folder/include" "$here/src/main/c/counting.cpp" \
        -L "$torch" -ltorch_cpu -lc10 -o "$counter"
fi
models=$(mktemp -d)
trap 'rm -rf "$models"' EXIT
LD_LIBRARY_PATH=$folder/lib HONE_CUDA_LIBS=$folder/lib:$folder/wheels "$("$here/../../hone" --print-jdk)/bin/java" \
    --enable-native-access=ALL-UNNAMED --add-modules=jdk.incubator.vector -Dhone.gpu.compare=false \
    -Dorg.bytedeco.javacpp.cachedir="$folder/cache" -cp "$lib/*:$folder/jars/*:${CLASSPATH:-$here/target/test-classes}" \
    dev.hone.nullgpu.Traffic "$counter" "$models"
