#!/usr/bin/env bash
# Runs hone rlhf in a simulated bucket, which refuses to rename folders and has no hard links and no locks. The run is
# killed while it saves a checkpoint, deletes one, saves a model and delivers the result.
# Ends with 1 unless it continues to the weights of an unbroken run on a normal disk. Needs Linux and a C compiler.
#
# usage: bucket.sh WORK_DIR
set -euo pipefail
if [ $# -ne 1 ]; then sed -n '2,6s/^# \{0,1\}//p' "$0" >&2; exit 2; fi
ROOT=$(cd "$(dirname "$0")/../../.." && pwd)
mkdir "$1"
cd "$1"
cc -shared -fPIC -o bucket.so "$ROOT/testing/checks/cluster/bucket.c" -ldl
for i in $(seq 120); do echo "{\"prompt\": \"Say $i:\", \"chosen\": \" red.\", \"rejected\": \" cat.\"}"; done >pairs.jsonl

fail() { tail -n 20 log; echo "$1"; exit 1; }

run() { # OUT and the expected exit code
    code=0
    LD_PRELOAD=$PWD/bucket.so "$ROOT/hone" rlhf --model "$ROOT/testkit/src/main/resources/golden/runs/init" \
        --preferences pairs.jsonl --out "$PWD/$1" --resume --device cpu --threads 1 --dtype fp32 --chat_template none \
        --max_steps 6 --save_steps 2 --save_total_limit 1 --per_device_train_batch_size 8 --num_generations 4 \
        --max_completion_length 8 --verdict false --samples 0 --rehearsal_rows 0 --gate_accuracy 1e-9 \
        --fail_if_length_suffices false --verbose true >log 2>&1 || code=$?
    [ $code = "$2" ] || fail "found the exit code $code, expected $2"
    ! grep 'is ignored\|not saved' log || fail "the run has met an incomplete checkpoint"
}

NO_RENAME=1 run bucket/refused 2
grep 'renaming a file fails' log || fail "the refusal does not name the operation"

# checkpoint-2 is complete before the first kill, so the second one comes while it is deleted.
for folder in sft/checkpoint-4 sft/checkpoint-2 grpo/model model; do
    KILL_AT=run/$folder/model.safetensors run bucket/run 137 2>/dev/null
    for index in config.json manifest.json; do
        [ ! -e "bucket/run/$folder/$index" ] || fail "the incomplete $folder has a $index"
    done
    echo "killed in $folder, which has neither config.json nor manifest.json"
done
run bucket/run 0
grep -q 'cannot be locked' log || fail "the simulated bucket has locks"
[ -z "$(find bucket -name '*.moving' -o -name '*.tmp-*' -o -type f -links +1)" ] || fail "temporary files or links are left"

run disk 0
for model in sft/model reward/model grpo/model model; do
    diff <(ls "disk/$model") <(ls "bucket/run/$model") && cmp {disk,bucket/run}/"$model/model.safetensors" ||
        fail "$model differs"
done
echo "all models have the weights of the unbroken run"
