#!/usr/bin/env bash
# Measures the time until GRPO reaches a mean reward of 0.9 with different values of max_staleness, in turn (A B C A B C …).
#
# usage: BENCH='java … dev.hone.bench.StalenessBench' staleness.sh FOLDER [ROUNDS [WAIT_MS]]
#
#   BENCH_STALENESS  default "0 1 4"
set -euo pipefail
if [ $# -lt 1 ] || [ -z "${BENCH:-}" ]; then sed -n '2,7s/^# \{0,1\}//p' "$0" >&2; exit 2; fi
folder="$1" rounds="${2:-3}" wait="${3:-500}"
mkdir -p "$folder"
: > "$folder/staleness.jsonl"
for seed in $(seq "$rounds"); do
  for staleness in ${BENCH_STALENESS:-0 1 4}; do
    $BENCH "$folder" "$staleness" "$wait" "$seed" | tail -n 1 | tee -a "$folder/staleness.jsonl"
  done
done
