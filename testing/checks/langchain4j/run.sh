#!/usr/bin/env bash
# Runs LangChain4j's published tests for chat models against hone-langchain4j.
# usage: testing/checks/langchain4j/run.sh MODEL [OPTIONS OF JUNIT'S CONSOLE]      MODEL must call tools
set -euo pipefail
if [ $# -lt 1 ]; then sed -n '2,3s/^# //p' "$0" >&2; exit 2; fi
here="$(cd "$(dirname "$0")" && pwd)"
root="$(cd "$here/../../.." && pwd)"
work="$(mktemp -d)"
trap 'rm -rf "$work"' EXIT
"$root/hone" version >/dev/null # builds Hone if a source has changed
jdk="$("$root/hone" --print-jdk)"
"$root/mvnw" -B -q -f "$here/pom.xml" dependency:build-classpath -Dmdep.outputFile="$work/libraries"
classes="$work:$(cat "$work/libraries"):$(cat "$root/cli/target/classpath")"
"$jdk/bin/javac" -proc:none -d "$work" -cp "$classes" "$here/PublishedTests.java" \
    "$root"/integrations/langchain4j/src/main/java/dev/hone/langchain4j/*.java
"$jdk/bin/java" --enable-native-access=ALL-UNNAMED --add-modules=jdk.incubator.vector -Dmodel="$1" -cp "$classes" \
    org.junit.platform.console.ConsoleLauncher execute --scan-classpath "$work" --include-classname 'PublishedTests.*' "${@:2}"
