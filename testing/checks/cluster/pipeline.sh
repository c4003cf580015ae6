#!/usr/bin/env bash
# Runs hone rlhf on two hosts, which are network namespaces. In each stage one host is killed, and the command is repeated.
# Ends with 1 unless all trainings have the losses of one rank, and hosts without a shared disk refuse to train.
# Needs root and iproute2.
#
# usage: HONE_JAVA='java … -cp …' pipeline.sh WORK_DIR [SETTINGS of hone rlhf …]
#
#   SEED   chooses the subnet and the host that is killed first; default 1
set -euo pipefail
if [ $# -lt 1 ] || [ -z "${HONE_JAVA:-}" ]; then sed -n '2,8s/^# \{0,1\}//p' "$0" >&2; exit 2; fi
WORK=$(mkdir -p "$1" && cd "$1" && pwd)
SEED=${SEED:-1}
STEPS=10
MODEL=$(cd "$(dirname "$0")/../../.." && pwd)/testkit/src/main/resources/golden/runs/init
read -ra JOB <<<"$HONE_JAVA"
JOB+=(dev.hone.cli.main.Main rlhf --model "$MODEL" --preferences "$WORK/pairs.jsonl" --resume --device cpu --threads 1
    --dtype fp32 --chat_template none --max_steps "$STEPS" --per_device_train_batch_size 8 --num_generations 4
    --verbose true --logging_steps 1 --gate_accuracy 1e-9 --fail_if_length_suffices false "${@:2}")
. "$(dirname "$0")/hosts.sh"

fail() { tail -n 20 "$LOG"-?.log; echo "$1"; exit 1; }

start() { # NAME of the logs, then a command that prepares the second host
    LOG=$WORK/$1
    for rank in 0 1; do
        RANK=$rank WORLD_SIZE=2 MASTER_ADDR=$NET.1 MASTER_PORT=29500 link $rank \
            sh -ec "[ $rank = 0 ] || ${2:-true}; exec \"\$@\"" sh "${JOB[@]}" --out "$WORK/disk/run" >"$LOG-$rank.log" 2>&1 &
        pids[rank]=$!
    done
}

ended() { # sets codes
    for rank in 0 1; do wait "${pids[rank]}" && codes[rank]=0 || codes[rank]=$?; done
}

trains() { [ -f "$WORK/alone/$1/metrics.jsonl" ]; }

has_begun() { # STAGE
    if trains "$1"; then [ -d "$WORK/disk/run/$1/checkpoint-2" ]; else grep -qs "^\[.*\] $1" "$LOG-0.log"; fi
}

rm -rf "$WORK/alone" "$WORK/disk" "$WORK"/*.log
mkdir "$WORK/disk"
for i in $(seq 120); do echo "{\"prompt\": \"Say $i:\", \"chosen\": \" red.\", \"rejected\": \" cat.\"}"; done >"$WORK/pairs.jsonl"
trap remove EXIT
network
LOG=$WORK/alone
link 0 "${JOB[@]}" --out "$WORK/alone" >"$LOG-0.log" 2>&1 || fail "one rank has failed"
stages=$(sed -n 's/^\[[0-9]*\/[0-9]*\] \([^ :]*\).*/\1/p' "$LOG-0.log")
[ -n "$stages" ] || fail "the log names no stage"

start unshared "mount -t tmpfs none '$WORK/disk'" # only that host's processes see this mount
ended
[ "${codes[*]}" = "2 2" ] && [ "$(cat "$LOG"-?.log | grep -c 'cannot see the folder')" = 2 ] &&
    [ -z "$(ls "$WORK/disk/run")" ] || fail "hosts without a shared disk did not refuse"
echo "without a shared disk: both hosts refuse before any stage"

victim=$((SEED % 2))
for stage in $stages; do
    start "$stage"
    until has_begun "$stage"; do
        kill -0 "${pids[0]}" 2>/dev/null || fail "the pipeline ended before the stage $stage"
        sleep 0.02
    done
    ip netns pids "$(space $victim)" | xargs kill -9
    SECONDS=0
    ended
    victim=$((1 - victim))
    echo "$stage: killed host $((1 - victim)); the other ended after $SECONDS s with code ${codes[victim]}"
done
start last
ended
[ "${codes[*]}" = "0 0" ] || fail "the repeated command has failed"

for stage in $stages; do
    trains "$stage" || continue
    grep -q ranks/slowest "$WORK/disk/run/$stage/metrics.jsonl" || fail "$stage ran on one rank"
    paste -d ' ' <(losses "$WORK/alone/$stage") <(losses "$WORK/disk/run/$stage") |
        awk -v stage="$stage" -v steps=$STEPS '{ gap = sqrt(($2 - $4) ^ 2) } gap > most { most = gap } $1 != $3 { bad = 1 }
            END { printf "%s: %d losses differ by at most %.1e\n", stage, NR, most; exit bad || most > 1e-5 || NR != steps }' ||
        fail "the losses differ from one rank's"
done
