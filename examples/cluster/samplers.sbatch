#!/bin/bash
#SBATCH --job-name=hone-samplers
#SBATCH --nodes=2
#SBATCH --gpus-per-node=4
#SBATCH --exclusive
#SBATCH --time=12:00:00
#SBATCH --signal=TERM@180
#SBATCH --requeue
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
srun --nodelist="${nodes[0]}" --nodes=1 --ntasks=4 --kill-on-bad-exit=1 \
    ./hone grpo --model models/base --data prompts.jsonl --reward numeric_match --sharding zero2 --max_staleness 1 \
    --samplers "$samplers" --sampler_timeout 900 --out runs/maths --resume
