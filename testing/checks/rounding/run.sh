#!/usr/bin/env bash
# Runs the tests with the tag "rounding" as on other x86-64 processors: at each vector width of the JVM that this one has,
# and with libtorch limited to AVX2 or not. It leaves out this processor's default, which Maven's tests use.
# usage: testing/checks/rounding/run.sh      after ./mvnw verify
set -euo pipefail
cd "$(dirname "$0")/../../suite"
if ! grep -qsw avx2 /proc/cpuinfo; then
    echo 'rounding: skipped, because it needs Linux and a processor with AVX2.'
    exit 0
fi
if ! [ -s target/test-classpath ]; then
    echo 'rounding: testing/suite/target/test-classpath is missing: run ./mvnw verify first.' >&2
    exit 2
fi
jdk=$(../../hone --print-jdk)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
classes=$work:$PWD/target/test-classes:$(cat target/test-classpath)
"$jdk/bin/javac" -J-XX:TieredStopAtLevel=1 -proc:none -d "$work" -cp "$classes" ../checks/rounding/RoundingTests.java
mapfile -t tests < <(grep -rlF '@Tag("rounding")' --include='*Test.java' --exclude-dir={target,.git} ../.. |
    sort | sed 's:.*/src/test/java/::; s:\.java$::; s:/:.:g')

widths=(2) # the values of UseAVX: 2 for 256 bits, and 3 for 512
if grep -qw avx512bw /proc/cpuinfo; then widths+=(3); fi
usual=$("$jdk/bin/java" -XX:+PrintFlagsFinal -version 2>/dev/null | awk '$2 == "UseAVX" { print $4 }')
read -rd '' -a late_compiler < <(sed -n '/<hone.compiler>/,/<\/hone.compiler>/s/<[^>]*>\|^ *//gp' ../../pom.xml) || true

declare -A running
for avx in "${widths[@]}"; do
    for limit in '' AVX2; do
        if [ "$avx" = "$usual" ] && [ "$limit" = "${ONEDNN_MAX_CPU_ISA-}" ]; then continue; fi
        name="UseAVX=$avx, libtorch ${limit:-unlimited}"
        env -u ONEDNN_MAX_CPU_ISA -u MKL_ENABLE_INSTRUCTIONS HF_HUB_OFFLINE=1 \
            ${limit:+ONEDNN_MAX_CPU_ISA=$limit MKL_ENABLE_INSTRUCTIONS=$limit} \
            "$jdk/bin/java" "-XX:UseAVX=$avx" -XX:+UseSerialGC -Xmx2g -ea "${late_compiler[@]}" \
            --add-modules=jdk.incubator.vector --enable-native-access=ALL-UNNAMED -Dhone.threads=1 \
            -Dorg.bytedeco.javacpp.nopointergc=true -DOPT_OUT_TRACKING=true \
            -cp "$classes" RoundingTests "${tests[@]}" >"$work/$name" 2>&1 &
        running[$name]=$!
    done
done
status=0
for name in "${!running[@]}"; do
    wait "${running[$name]}" || { cat "$work/$name"; status=1; }
    echo "rounding: $name: $(tail -n 1 "$work/$name")"
done
exit $status
