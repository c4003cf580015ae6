#!/bin/bash
#SBATCH --job-name=hone
#SBATCH --nodes=2
#SBATCH --ntasks-per-node=4
#SBATCH --cpus-per-task=8
#SBATCH --time=12:00:00
#SBATCH --signal=TERM@180
#SBATCH --requeue
# srun starts a rank for each task and tells it by its own variables which one it is. Three minutes before the time is up
# all end after their step with a checkpoint; the job that is queued again goes on from there.
srun --kill-on-bad-exit=1 ./hone rlhf --model models/base --preferences pairs.jsonl --out runs/rlhf --resume
