#!/usr/bin/env bash
# The first run on a GPU: is it right, how fast is it, what fails? Meant for a model of about 1 B parameters.
#
#   bench/gpu/first.sh MODEL ROWS.jsonl PAIRS.jsonl QUESTIONS.jsonl RESULTS
#
# ROWS: demonstrations, 20 short ones first. PAIRS: preferences. QUESTIONS: prompts with answers.
# DEVICE=cpu tries the script itself without a GPU. ONLY='02 03' runs some steps. LIMIT: seconds for each step (180).
# HONE: the command (./hone; run it once before, because its first start builds).
set -u
[ $# -eq 5 ] || { sed -n 2,9p "$0"; exit 2; }
model=$1 rows=$2 pairs=$3 questions=$4 results=$5
device=${DEVICE:-cuda}
hone=${HONE:-./hone}
export HF_HUB_OFFLINE=1
mkdir -p "$results"
head -n 20 "$rows" >"$results/few.jsonl"
head -n 64 "$questions" >"$results/ask.jsonl"
watch=
if command -v nvidia-smi >/dev/null; then
    nvidia-smi --query-gpu=timestamp,utilization.gpu,memory.used --format=csv -l 1 >"$results/gpu.csv" &
    watch=$!
fi

failed=0
step() { # NAME COMMAND …: output and errors go to files, the outcome to the summary
    local name=$1 from code
    shift
    case " ${ONLY:-${name%%-*}} " in *" ${name%%-*} "*) ;; *) return ;; esac
    from=$(date +%s)
    timeout "${LIMIT:-180}" "$@" >"$results/$name.out" 2>"$results/$name.err"
    code=$?
    [ $code -eq 0 ] || failed=1
    echo "$name: exit $code, $(($(date +%s) - from)) s" | tee -a "$results/summary"
}

score() { step "$1" env HONE_JAVA_OPTS="${4-}" "$hone" score --model "$model" --device "$2" --dtype "$3" --data "$results/few.jsonl"; }
write() { local name=$1; shift; step "$name" "$hone" generate --model "$model" --device "$device" --data "$results/ask.jsonl" --max_new_tokens 256 "$@"; }
train() { # NAME METHOD FOLDER …
    local name=$1 method=$2 out=$results/$3
    shift 3
    step "$name" "$hone" "$method" --model "$model" --device "$device" --logging_steps 1 --save_steps 0 --samples 0 --out "$out" "$@"
}

[ "$device" = cpu ] || step 01-driver nvidia-smi
step 02-doctor "$hone" doctor --json
score 03-cpu cpu fp32
score 04-fp32 "$device" fp32                                    # as 03 to about 1e-3
score 05-bf16 "$device" bf16                                    # as 04 within the precision of bf16
score 06-plain "$device" bf16 -Dhone.kernels=reference          # as 05; other kernels
write 07-greedy --temperature 0
write 08-rows64 --temperature 1 --num_return_sequences 1
write 09-rows512 --temperature 1 --num_return_sequences 8       # should take little longer than 08
new="--overwrite true"
train 10-sft sft sft $new --data "$rows" --max_steps 30 --packing true --per_device_train_batch_size 32
train 11-large sft large $new --data "$rows" --max_steps 30 --packing true --per_device_train_batch_size 32 --microbatch_tokens 32768
train 12-dpo dpo dpo $new --data "$pairs" --max_steps 20
train 13-grpo grpo grpo $new --data "$questions" --max_steps 5 --reward numeric_match
train 14-qlora sft qlora $new --data "$rows" --max_steps 10 --train_mode qlora
train 15-8bit sft bits $new --data "$rows" --max_steps 5 --optim adamw_8bit
train 16-offload sft off $new --data "$rows" --max_steps 5 --optim_offload true --activation_offloading true --gradient_checkpointing on
train 17-stop sft again $new --data "$rows" --max_steps 10 --stop_at 5
train 18-resume sft again --data "$rows" --max_steps 10 --resume true
gpus=$(nvidia-smi --list-gpus 2>/dev/null | wc -l)
if [ "$gpus" -gt 1 ] && [ "$device" = cuda ]; then # the same losses; the time shows what NCCL gains
    ranks() { local name=$1 options=$2; shift 2; step "$name" env HONE_JAVA_OPTS="$options" "$hone" launch --devices "$gpus" sft --model "$model" --logging_steps 1 --save_steps 0 --samples 0 --out "$results/$name" $new --data "$rows" --max_steps 20 --packing true --per_device_train_batch_size 32 "$@"; }
    ranks 19-nccl ""
    ranks 20-gloo -Dhone.nccl=false
    ranks 21-zero2 "" --sharding zero2
    ranks 22-zero3 "" --sharding zero3
    ranks 23-zero3-gloo -Dhone.nccl=false --sharding zero3
fi
train 24-fp16 sft fp16 $new --data "$rows" --max_steps 10 --dtype fp16
train 25-background grpo background $new --data "$questions" --max_steps 5 --reward numeric_match --max_staleness 1

# Step 02 has compared each of Hone's kernels with the CPU. These steps repeat 14, 15 and 09 without one kernel:
# the losses should be about the same, and the time shows what the kernel gains.
without() { local kernel=$1; shift; HONE_JAVA_OPTS="${HONE_JAVA_OPTS-} -Dhone.gpu.without=$kernel" "$@"; }
for kernel in cross_entropy swiglu nf4 rotation dropout; do
    without $kernel train "26-without-$kernel" sft without $new --data "$rows" --max_steps 10 --train_mode qlora
done
without adam_8bit train 27-without-adam_8bit sft without $new --data "$rows" --max_steps 5 --optim adamw_8bit
without sampler write 28-without-sampler --temperature 1 --num_return_sequences 8

[ -z "$watch" ] || kill "$watch"
exit $failed
