#!/usr/bin/env bash
# Two trainer ranks and two samplers (hone serve), each in a network namespace of its own, learn the task of
# examples/ToolUse.java. One sampler is killed after a third of the steps and started again three steps later.
# Ends with 1 if the model does not learn, if a step has too few or too many episodes, or if the sampler does not come
# back. Needs root and iproute2.
#
# usage: CLASSES="$(cat examples/target/classpath)" samplers.sh WORK_DIR [SETTINGS of hone grpo …]
#
#   CLASSES  class path with the modules hone and cli
#   JAVA     default java (a JDK 25)
#   SEED     default 1; the subnet follows from it
#   STEPS    default 60
set -euo pipefail
if [ $# -lt 1 ] || [ -z "${CLASSES:-}" ]; then sed -n '2,12s/^# \{0,1\}//p' "$0" >&2; exit 2; fi
WORK=$(mkdir -p "$1" && cd "$1" && pwd)
HERE=$(cd "$(dirname "$0")" && pwd)
SEED=${SEED:-1}
STEPS=${STEPS:-60}
NET=10.78.$((SEED % 250))
BRIDGE=hones$SEED
OUT=$WORK/learned
JVM=("${JAVA:-java}" -XX:+UseSerialGC -Xmx1g --enable-native-access=ALL-UNNAMED --add-modules=jdk.incubator.vector
    -cp "$WORK/classes:$CLASSES")
HONE_TRAINING_KEY=$(od -An -N16 -tx1 /dev/urandom | tr -d ' ')
export HONE_TRAINING_KEY

# The hosts 1 and 2 are the ranks, 3 and 4 the samplers.
network() {
    ip link add "$BRIDGE" type bridge
    ip link set "$BRIDGE" up
    for host in 1 2 3 4; do
        ip netns add "$BRIDGE-$host"
        ip link add "$BRIDGE-$host" type veth peer name eth0 netns "$BRIDGE-$host"
        ip link set "$BRIDGE-$host" master "$BRIDGE" up
        ip -n "$BRIDGE-$host" address add "$NET.$host/24" dev eth0
        ip -n "$BRIDGE-$host" link set lo up
        ip -n "$BRIDGE-$host" link set eth0 up
    done
}

remove() {
    for pid in "${pids[@]}"; do kill -9 "$pid" 2>/dev/null || true; done
    for host in 1 2 3 4; do
        ip link del "$BRIDGE-$host" 2>/dev/null || true
        ip netns del "$BRIDGE-$host" 2>/dev/null || true
    done
    ip link del "$BRIDGE" 2>/dev/null || true
}

start() { # HOST, then the words of a command
    ip netns exec "$BRIDGE-$1" "${JVM[@]}" dev.hone.cli.main.Main "${@:2}" --model "$WORK/shown/model" --dtype fp32 \
        --threads 1 >>"$WORK/host-$1.log" 2>&1 &
    pids[$1]=$!
}

sampler() { start "$1" serve --host "$NET.$1" --sampler_weights "$OUT"; }

await_step() {
    until grep -qs "\"step\":$1," "$OUT/metrics.jsonl"; do
        kill -0 "${pids[1]}" || { tail "$WORK/host-1.log"; exit 1; }
        sleep 0.5
    done
}

values() { grep -o "\"$1\":[-0-9.E]*" "$OUT/metrics.jsonl" | cut -d: -f2; }

if ! [ -f "$WORK/unseen.jsonl" ]; then
    "${JAVA:-java}c" -proc:none -nowarn -d "$WORK/classes" -cp "$CLASSES" "$HERE/../../../examples/ToolUse.java" \
        "$HERE/ToolTasks.java"
    "${JVM[@]}" ToolTasks "$WORK" "$SEED" >"$WORK/prepare.log" 2>&1
fi
rm -rf "$OUT" "$WORK"/host-?.log
pids=()
trap remove EXIT
network
sampler 3
sampler 4
for rank in 0 1; do
    RANK=$rank WORLD_SIZE=2 MASTER_ADDR=$NET.1 MASTER_PORT=29500 start $((rank + 1)) grpo --data "$WORK/tasks.jsonl" \
        --eval_data "$WORK/unseen.jsonl" --environment 'ToolUse$Village' --max_tool_calls 5 \
        --max_completion_length 120 --max_steps "$STEPS" --per_device_train_batch_size 128 --learning_rate 2e-3 \
        --eval_steps 20 --seed "$SEED" --samples 0 --logging_steps 1 --tensorboard false --out "$OUT" \
        --samplers "http://$NET.3:8000,http://$NET.4:8000" --sampler_token_env HONE_TRAINING_KEY \
        --sampler_plain_http true "${@:2}"
done
await_step $((STEPS / 3))
kill -9 "${pids[4]}"
await_step $((STEPS / 3 + 3))
sampler 4
for host in 1 2; do
    wait "${pids[host]}"
    unset "pids[host]"
done

before=$(values eval_reward | head -n 1)
after=$(values eval_reward | tail -n 1)
whole=$(grep -o '^{"step":[0-9]*' "$OUT/rollouts.jsonl" | sort | uniq -c | awk '$1 == 128' | wc -l)
available=$(values samplers/available | uniq | awk '{ printf "%s%d", (NR > 1 ? " " : ""), $1 }')
echo "right answers to unseen tasks: $before before, $after after"
echo "steps with exactly 128 episodes: $whole of $STEPS"
echo "samplers in use: $available; repeated requests: $(values samplers/retries | awk '{ sum += $1 } END { print sum }')"
echo "largest difference of log-probs: $(values samplers/logp_difference | sort -g | tail -n 1) nats per token"
[ "$whole" -eq "$STEPS" ] && [[ $available == *"2 1 2" ]] && awk "BEGIN { exit !($after > $before + 0.5) }"
