#!/usr/bin/env bash
# Hone and its peers in turn on a real model: DPO and generation. Writes their table of docs/performance.md anew and says what became slower.
#
# usage: PEER_PYTHON=VENV/bin/python real.sh MODEL_DIR GSM8K/train.jsonl HH-RLHF/harmless-base/test.jsonl.gz WORK_DIR [ROUNDS]
#
#   MODEL_DIR     a chat model of a few hundred million parameters, such as SmolLM2-135M-Instruct
#   WORK_DIR      data and results
#   BENCH_TASKS   default "dpo generation"
#
# Build first: ./mvnw -q -DskipTests package. Nothing else should use the machine.
set -euo pipefail
if [ $# -lt 4 ] || [ -z "${PEER_PYTHON:-}" ]; then sed -n '2,10s/^# \{0,1\}//p' "$0" >&2; exit 2; fi
here="$(cd "$(dirname "$0")" && pwd)" root="$(dirname "$here")"
work="$4" rounds="${5:-2}" tasks=" ${BENCH_TASKS:-dpo generation} "
data="$work/data" results="$work/results"
if [ ! -e "$data/online" ]; then
  "$PEER_PYTHON" "$here/sft/prepare.py" --data "$2" --out "$data" --model "$1"
  "$PEER_PYTHON" "$here/preference/prepare.py" --data "$3" --prepared "$data"
  "$PEER_PYTHON" "$here/online/prepare.py" "$data"
fi
java="${JAVA:-java} -Xmx2g --enable-native-access=ALL-UNNAMED --add-modules=jdk.incubator.vector -cp $root/bench/target/classes:$(cat "$root/cli/target/classpath")"
common="--out $work/run --model {model} --max_steps {steps} --threads {threads} --shuffle_dataset false --lr_scheduler_type constant"
export BENCH_MODELS=real
# without instructions for bf16 both sides compute in fp32
if grep -qs 'avx512_bf16\|amx_bf16' /proc/cpuinfo; then plain=defaults; else plain=fp32; fi
wanted() { case "$tasks" in *" $1 "*) true ;; *) false ;; esac; }
if wanted dpo; then
  BENCH_METHODS=dpo BENCH_MODES="$plain" BENCH_STEPS=4 HONE_CMD="$java dev.hone.bench.PreferenceBench {method} $common --chat_template none --data {pairs} \
    --per_device_train_batch_size {batch} --max_length {max_length} --learning_rate 1e-6" "$here/preference/run.sh" "$data" "$results" "$rounds"
fi
if wanted generation; then
  BENCH_SIZES="1 16" BENCH_ENDS=fixed BENCH_NEW=64 HONE_CMD="$java dev.hone.bench.GenerationBench {model} {prompts} {repeats}" \
    "$here/generation/run.sh" "$data" "$results" "$rounds"
fi
"$PEER_PYTHON" "$here/real.py" "$results" "$root/docs/performance.md"
