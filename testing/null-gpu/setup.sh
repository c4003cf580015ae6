#!/usr/bin/env bash
# Builds the null device in a folder, or says why it is skipped. Downloads are kept for later builds.
# usage: setup.sh FOLDER PYTORCH_VERSION CUDA_VERSION
set -euo pipefail
[ $# -eq 3 ] || { sed -n 2,3p "$0" >&2; exit 2; }
here=$(dirname "$(readlink -f "$0")")
sources=$here/src/main/c
tensor=$here/../../core/tensor/src
kernels=("$tensor/test/c/host.cpp" "$tensor/main/resources/dev/hone/tensor/kernels.cu")
pytorch=$2 cuda=$3
NEEDED_KIB=3700000

# NVIDIA's wheels, each with one of its files. The runtime and the crt are needed only for their headers.
WHEELS="
nvidia-cuda-runtime==13.2.86  cu13/include/driver_types.h
nvidia-cuda-crt==13.2.86      cu13/include/crt/host_defines.h
nvidia-cuda-cupti==13.2.86    cu13/lib/libcupti.so.13
nvidia-cuda-nvrtc==13.2.86    cu13/lib/libnvrtc.so.13
nvidia-cudnn-cu13==9.26.0.51  cudnn/lib/libcudnn.so.9
nvidia-cufft==12.2.0.57       cu13/lib/libcufft.so.12
nvidia-cufile==1.17.1.22      cu13/lib/libcufile.so.0
nvidia-curand==10.4.5.76      cu13/lib/libcurand.so.10
nvidia-cusolver==12.2.0.11    cu13/lib/libcusolver.so.12
nvidia-cusparse==12.7.10.12   cu13/lib/libcusparse.so.12
nvidia-nvjitlink==13.5.79     cu13/lib/libnvJitLink.so.13"

say() { echo "null-gpu: $*"; }
skip() { say "skipped: $*"; rm -f ready; exit 0; }

fetch_wheels() {
    local wheel file
    while read -r wheel file; do
        if [ -z "$wheel" ] || [ -e "wheels/nvidia/$file" ]; then continue; fi
        say "fetching $wheel"
        rm -rf part
        python3 -m pip install -q --no-cache-dir --no-deps --no-compile --only-binary :all: --target part "$wheel"
        mkdir -p wheels
        cp -alf part/nvidia wheels
        rm -rf part
    done <<<"$WHEELS"
}

# Fetches libtorch for GPUs and lists the symbols that it links to. dependency:copy takes no dependencies.
fetch_jars() {
    [ "$(cat jars/version 2>/dev/null)" != "$pytorch $cuda" ] || return 0
    say "fetching libtorch for GPUs"
    rm -rf jars part cache
    for jar in "pytorch:$pytorch:jar:linux-x86_64-gpu" "cuda:$cuda:jar" "cuda:$cuda:jar:linux-x86_64"; do
        (cd "$here/../.." && ./mvnw -B -ntp -q -N dependency:copy -Dartifact="org.bytedeco:$jar" \
            -Dmdep.stripVersion=true -DoutputDirectory="$folder/jars") 9>&-
    done
    python3 -m zipfile -e jars/pytorch-linux-x86_64-gpu.jar part
    find part -name '*.so' -exec nm -D --undefined-only {} + | awk 'NF == 2 { print $2 }' | sort -u >jars/symbols
    rm -rf part
    echo "$pytorch $cuda" >jars/version
}

# The jars have no headers. The wheel for ARM has the same ones as that for x86-64, at a sixth of the size.
fetch_headers() {
    [ "$(cat include/version 2>/dev/null)" != "$pytorch" ] || return 0
    say "fetching the headers of libtorch"
    rm -rf include part
    python3 -m pip download -q --no-cache-dir --no-deps --only-binary :all: --platform manylinux_2_28_aarch64 \
        --python-version 3.12 --dest part "torch==${pytorch%%-*}"
    python3 -m zipfile -e part/*.whl part
    mv part/torch/include include
    rm -rf part
    echo "$pytorch" >include/version
}

# stand_in LIBRARY PATTERN SOURCE…: each needed symbol that matches and has no source becomes a function that returns 0.
stand_in() {
    local library=$1 pattern=$2 linked=(lib/libcudart.so.13)
    shift 2
    [ "$library" != libcudart.so.13 ] || linked=(-ldl -pthread)
    gcc -r -O2 -fPIC -Wall -Werror -isystem wheels/nvidia/cu13/include "${@/#/$sources/}" -o part/own.o
    nm --defined-only --extern-only part/own.o | awk '{ print $3 }' | sort >part/written
    sed -n "/$pattern/ { s/@.*//; p }" jars/symbols | sort -u | comm -23 - part/written |
        sed 's/.*/int &(void) { return 0; }/' >part/generated.c
    echo "$library { global: *; };" >part/versions # NVIDIA versions its symbols by the name of the library
    gcc -shared -fPIC part/own.o part/generated.c "${linked[@]}" -lstdc++ -o "lib/$library" \
        -Wl,-soname,"$library" -Wl,--version-script,part/versions
}

mkdir -p "$1"
cd "$1"
folder=$PWD
if [ -n "$(ls -A)" ] && ! [ -e lock ]; then say "$folder holds other files: name a new or empty folder"; exit 2; fi
[ "$(uname -sm)" = "Linux x86_64" ] || skip "it needs Linux on x86-64"
exec 9>lock
flock 9
version=$(cat "$here/setup.sh" "$sources"/* "${kernels[@]}" <(echo "$pytorch $cuda") | sha256sum)
[ "$(cat ready 2>/dev/null)" != "$version" ] || exit 0
for tool in gcc g++ nm python3; do command -v "$tool" >/dev/null || skip "it needs $tool"; done
room=$(($(df -Pk . | awk 'NR == 2 { print $4 }') + $(du -sk . | cut -f 1)))
[ "$room" -ge "$NEEDED_KIB" ] || skip "it needs 3.5 GB in $folder, and the disk has room for $((room / 1000)) MB"

rm -f ready
fetch_wheels
fetch_jars
fetch_headers
rm -rf lib part
mkdir lib part
stand_in libcudart.so.13 '@libcudart\.so' computing.c device.c kernels.c memory.c order.c streams.c
stand_in libcuda.so.1 '^cu[A-Z]' driver.c
stand_in libcublas.so.13 '@libcublas\.so' cublas.c
stand_in libcublasLt.so.13 '@libcublasLt\.so' cublasLt.c
stand_in libnccl.so.2 '^nccl' nccl.cpp
g++ -std=c++17 -O1 -shared -fPIC "${kernels[0]}" -o lib/libhone-host.so
g++ -std=c++17 -O1 -DNDEBUG -shared -fPIC -Wall -isystem include "$sources/ops.cpp" lib/libcudart.so.13 \
    -o lib/libnull-ops.so
rm -rf part
echo "$version" >ready
say "ready in $folder"
