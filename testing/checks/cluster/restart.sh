#!/usr/bin/env bash
# Two ranks started by torchrun, one of which is killed in the middle of the run, twice. torchrun starts the ranks again, and they must go on from the
# last checkpoint and end with the losses of an undisturbed run. Ends with 1 if they do not. Needs PyTorch for torchrun; hone itself needs no Python.
#
# usage: HONE_JAVA='java … -cp …' restart.sh WORK_DIR
#
#   TORCHRUN   command; torchrun
#   NODES      torchrun's agents, 1 with two ranks or 2 with one each; 1
#   BACKEND    how the agents meet, static or c10d; static
#   STEPS      of the run; 30
set -euo pipefail
if [ $# -lt 1 ] || [ -z "${HONE_JAVA:-}" ]; then sed -n '2,11s/^# \{0,1\}//p' "$0" >&2; exit 2; fi
WORK=$(mkdir -p "$1" && cd "$1" && pwd)
MODEL=$(cd "$(dirname "$0")/../../.." && pwd)/testkit/src/main/resources/golden/runs/init
STEPS=${STEPS:-30}
NODES=${NODES:-1}
export HONE_JAVA WORK
agents=()

start() { # OUT
    local port=$((20000 + RANDOM % 10000))
    agents=()
    for node in $(seq 0 $((NODES - 1))); do
        OUT=$1 ${TORCHRUN:-torchrun} --nnodes "$NODES" --node-rank "$node" --nproc-per-node $((2 / NODES)) --max-restarts 3 --no-python \
            --rdzv-backend "${BACKEND:-static}" --rdzv-endpoint 127.0.0.1:$port --rdzv-id "$port" \
            "$WORK/rank.sh" sft --model "$MODEL" --dtype fp32 --data "$WORK/rows.jsonl" --out "$1" --chat_template none --samples 0 \
            --per_device_train_batch_size 4 --tensorboard false --logging_steps 1 --max_steps "$STEPS" --save_steps 5 --sharding zero1 \
            --resume >"$1-node-$node.log" 2>&1 &
        agents+=($!)
    done
}

ended() { # OUT
    for agent in "${agents[@]}"; do
        wait "$agent" || { tail -n 20 "$1"-node-*.log; echo "torchrun ended with an error"; exit 1; }
    done
}

losses() { sed -n 's/.*"step":\([0-9]*\).*"loss":\([0-9.]*\).*/\1 \2/p' "$1/metrics.jsonl"; }

for i in $(seq 24); do echo "{\"prompt\": \"Say $i: \", \"completion\": \"It is $i.\"}"; done >"$WORK/rows.jsonl"
rm -rf "$WORK"/calm* "$WORK"/crash*
cat >"$WORK/rank.sh" <<'END'
#!/usr/bin/env bash
echo $$ >"$OUT-pid-$RANK" # the JVM keeps this id
exec $HONE_JAVA dev.hone.cli.main.Main "$@"
END
chmod +x "$WORK/rank.sh"
trap 'kill "${agents[@]}" 2>/dev/null || true' EXIT
start "$WORK/calm"
ended "$WORK/calm"
start "$WORK/crash"
for step in 5 15; do
    while [ ! -e "$WORK/crash/checkpoint-$step" ]; do
        kill -0 "${agents[@]}" 2>/dev/null || { tail -n 20 "$WORK"/crash-node-*.log; echo "torchrun gave up before step $step"; exit 1; }
        sleep 0.1
    done
    kill -9 "$(cat "$WORK/crash-pid-1")"
    echo "killed rank 1 after checkpoint $step"
done
ended "$WORK/crash"
grep -h '^resuming after step' "$WORK"/crash-node-*.log
paste -d ' ' <(losses "$WORK/calm") <(losses "$WORK/crash") |
    awk -v steps="$STEPS" '$1 != $3 || ($2 - $4) ^ 2 > 1e-6 { bad = 1 } END { exit bad || NR != steps }' ||
    { echo "the losses differ from those of the undisturbed run"; exit 1; }
echo "all $STEPS steps have the losses of the undisturbed run"
