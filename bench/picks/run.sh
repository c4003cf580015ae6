#!/usr/bin/env bash
# Compares the picks of a reward model with greedy answers, through hone serve and OpenAI's Java client.
# usage: bench/picks/run.sh MODEL REWARD_MODEL ROWS.jsonl OUT [RULE [FLAGS OF BOTH SERVERS]]
# Each row has a prompt. An answer is good if the reward RULE gives it at least 1; the default is 'regex(fact=check)'.
# Variables: BEST_OF (6), MAX_TOKENS (80), and CLIENT, the class path of the client (Maven fetches it).
set -euo pipefail
if [ $# -lt 4 ]; then sed -n '2,5s/^# //p' "$0" >&2; exit 2; fi
here="$(cd "$(dirname "$0")" && pwd)"
root="$(cd "$here/../.." && pwd)"
"$root/hone" version >/dev/null # builds Hone if a source has changed
mkdir -p "$4"
out="$(cd "$4" && pwd)"
if [ -z "${CLIENT-}" ]; then
    "$root/mvnw" -B -q -f "$here/pom.xml" dependency:build-classpath -Dmdep.outputFile="$out/client"
    CLIENT=$(cat "$out/client")
fi
exec "$("$root/hone" --print-jdk)/bin/java" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 --enable-native-access=ALL-UNNAMED \
    -Dhone="$root/hone" -DbestOf="${BEST_OF:-6}" -DmaxTokens="${MAX_TOKENS:-80}" \
    -cp "$(cat "$root/cli/target/classpath"):$CLIENT" "$here/Picks.java" "$1" "$2" "$3" "$out" \
    "${5:-regex(fact=check)}" "${@:6}"
