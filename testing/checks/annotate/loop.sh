#!/usr/bin/env bash
# The loop of hone annotate: a model writes two answers to each of 200 questions, a rule ranks them (it dislikes complaints),
# and the model learns from the ranks with DPO. Prints how often the rule prefers an answer of the model to one of the
# original model, on 300 other questions, before and after.
#
# usage: loop.sh QUICKSTART NEW      QUICKSTART: folder that hone quickstart has made; its first stage is the model
#                                    NEW: folder for all files; HONE: another hone command
set -euo pipefail
if [ $# -lt 2 ]; then sed -n '2,8s/^# \{0,1\}//p' "$0" >&2; exit 2; fi
here=$(cd "$(dirname "$0")" && pwd)
hone=${HONE:-$here/../../../hone}
first=$(cd "$1" && pwd)
mkdir -p "$2"
out=$(cd "$2" && pwd)
model=$first/sft/model
export HONE_RATER_KEY=bench-$$-$RANDOM
port=${PORT:-8765}
sampling="--max_new_tokens 24 --temperature 1"

head -n 250 "$first/data/questions.jsonl" >"$out/questions.jsonl"
"$hone" annotate --data "$out/questions.jsonl" --model "$model" --out "$out/annotations" --port "$port" $sampling \
  --train dpo --train_after 200 --train_settings learning_rate=5e-4,beta=1,rpo_alpha=4,max_steps=40,per_device_train_batch_size=16 &
server=$!
trap 'kill $server 2>/dev/null || true' EXIT
python3 "$here/annotator.py" rank "http://127.0.0.1:$port" "$HONE_RATER_KEY" 200
kill $server
wait $server || true

answer() { "$hone" generate --model "$1" --data "$first/data/held-out.jsonl" $sampling --seed "$2" --out "$out/$3.jsonl"; }
answer "$model" 1 reference
answer "$model" 2 before
answer "$out/annotations/round-1/model" 2 after
echo "before: $(python3 "$here/annotator.py" win "$out/before.jsonl" "$out/reference.jsonl")"
echo "after:  $(python3 "$here/annotator.py" win "$out/after.jsonl" "$out/reference.jsonl")"
