#!/bin/bash
#SBATCH --job-name=hone
#SBATCH --nodes=2
#SBATCH --ntasks-per-node=4
#SBATCH --cpus-per-task=8
#SBATCH --time=12:00:00
#SBATCH --signal=B:USR1@180
#SBATCH --requeue
#SBATCH --open-mode=append
# srun starts one rank for each task. Some versions of Slurm do not pass --cpus-per-task on to it.
srun --cpus-per-task="${SLURM_CPUS_PER_TASK:-1}" --kill-on-bad-exit=1 \
    ./hone rlhf --model models/base --preferences pairs.jsonl --out runs/rlhf --resume &
ranks=$!

# Slurm sends USR1 three minutes before the time limit; scancel does not. The ranks then save after their step.
# --requeue only permits another start, so this script asks for it. It also does so if the step takes too long.
continue_later() {
    scancel --signal=TERM "$SLURM_JOB_ID"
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
