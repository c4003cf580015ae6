#!/bin/bash
#SBATCH --job-name=hone-samplers
#SBATCH --nodes=2
#SBATCH --gpus-per-node=4
#SBATCH --exclusive
#SBATCH --time=12:00:00
#SBATCH --signal=B:USR1@180
#SBATCH --requeue
#SBATCH --open-mode=append
# The first node trains with four ranks, and the second runs four vLLM servers. hone plan proposes a division for your
# model. Both nodes must see the working directory under the same path, because new weights pass through runs/maths.
# VLLM_SERVER_DEV_MODE opens routes without a key: use it only in a network that you trust.
set -euo pipefail
mapfile -t nodes < <(scontrol show hostnames "$SLURM_JOB_NODELIST")

samplers=
for gpu in 0 1 2 3; do
    port=$((8000 + gpu))
    srun --nodelist="${nodes[1]}" --nodes=1 --ntasks=1 --overlap \
        env CUDA_VISIBLE_DEVICES=$gpu VLLM_SERVER_DEV_MODE=1 \
        vllm serve models/base --port $port --logprobs-mode processed_logprobs &
    samplers+=${samplers:+,}http://${nodes[1]}:$port
done

# The trainer waits for the servers. When it ends, Slurm ends them.
srun --job-name=trainer --nodelist="${nodes[0]}" --nodes=1 --ntasks=4 --kill-on-bad-exit=1 \
    ./hone grpo --model models/base --data prompts.jsonl --reward numeric_match --sharding zero2 --max_staleness 1 \
    --samplers "$samplers" --sampler_timeout 900 --out runs/maths --resume &
ranks=$!

# The servers get no signal, because the trainer needs them for its last step.
trainer() { squeue --steps --jobs="$SLURM_JOB_ID" --noheader --format='%j %i' | sed -n 's/^trainer //p'; }

# Slurm sends USR1 three minutes before the time limit; scancel does not. The ranks then save after their step.
# --requeue only permits another start, so this script asks for it. It also does so if the step takes too long.
continue_later() {
    scancel --signal=TERM "$(trainer)" || true
    (sleep 150 && scontrol requeue "$SLURM_JOB_ID") &
    status=0
    wait "$ranks" || status=$?
    kill $!
    case $status in
        0 | 2 | 3 | 5) ;; # finished, refused, rolled back, or waiting for ratings
        *) scontrol requeue "$SLURM_JOB_ID" ;;
    esac
    exit "$status"
}
trap continue_later USR1
wait "$ranks"
