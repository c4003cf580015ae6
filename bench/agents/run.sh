#!/usr/bin/env bash
# Trains on the same task with a Java class, an OpenEnv server and a recorded agent, and adds the scores to WORK/scores.md.
#
# usage: run.sh WORK SEED STEPS prepare|class|server|agent|sdk …
#
#   WORK     folder of models and runs
#   STEPS    training steps
#   prepare  only makes the model and the tasks, which every way needs
#   sdk      the agent written with the Agents SDK; PYTHON (default python3) needs the package openai-agents
#   JAVA     default java (a JDK 25)
#
# Build first: ./mvnw -q -DskipTests package
set -euo pipefail
if [ $# -lt 4 ]; then sed -n '2,12s/^# \{0,1\}//p' "$0" >&2; exit 2; fi
here="$(cd "$(dirname "$0")" && pwd)" root="$(dirname "$(dirname "$here")")"
path="$(cat "$root/examples/target/classpath")"
classes="$(mktemp -d)"
trap 'rm -rf "$classes"' EXIT
"${JAVA:-java}c" -proc:none -nowarn -d "$classes" -cp "$path" "$root/examples/ToolUse.java" "$here"/*.java
"${JAVA:-java}" -XX:+UseSerialGC --enable-native-access=ALL-UNNAMED --add-modules=jdk.incubator.vector -cp "$classes:$path" \
    "-Dsdk.agent=$here/sdk_agent.py" ThreeWays "$@"
