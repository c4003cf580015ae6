#!/usr/bin/env bash
# The first run on a GPU: hone doctor --report.
#
#   bench/gpu/first.sh                                       writes hone-report.md
#   bench/gpu/first.sh MODEL ROWS PAIRS QUESTIONS RESULTS    runs MODEL on built-in rows, and writes RESULTS/summary
#
# HONE: the command (./hone). DEVICE=cpu hides the GPUs.
set -eu
[ "${DEVICE-}" != cpu ] || export CUDA_VISIBLE_DEVICES=
case $# in
    0) exec "${HONE:-./hone}" doctor --report ;;
    5) exec "${HONE:-./hone}" doctor --report --model "$1" --out "$5/summary" ;;
    *) sed -n 2,7p "$0"; exit 2 ;;
esac
