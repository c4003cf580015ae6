#!/bin/sh
# Compiles the NEON kernels, and compares each with plain Java on an emulated arm64 JVM. This says nothing about speed.
#
#     apt-get install gcc-aarch64-linux-gnu libc6-dev-arm64-cross
#     ./mvnw -P-checks -DskipTests -pl cli -am package
#     testing/checks/arm64/kernels.sh FOLDER
#
# A Mac compiles with Clang. For that compiler, set CC='clang --target=aarch64-linux-gnu'.
set -eu

folder=${1:?expected a folder for the emulator}
clone=$(cd "$(dirname "$0")/../../.." && pwd)
"$clone/testing/checks/arm64/setup.sh" "$folder"
rm -rf "$folder/kernels"
CC=${CC:-aarch64-linux-gnu-gcc} sh "$clone/core/tensor/src/main/c/build.sh" "$folder/kernels" linux-arm64
exec "$folder/java25" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 --enable-native-access=ALL-UNNAMED \
    --add-modules=jdk.incubator.vector -Dorg.bytedeco.javacpp.cachedir="$folder/kernels" \
    -cp "$folder/kernels:$clone/core/tensor/target/test-classes:$(cat "$clone/cli/target/classpath")" \
    dev.hone.tensor.natives.KernelReferenceTest
