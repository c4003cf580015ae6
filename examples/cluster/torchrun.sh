#!/bin/sh
# Run the same command on every host. HEAD is the first host, NODE counts the hosts from 0:
#   HEAD=node1 NODE=0 NODES=2 examples/cluster/torchrun.sh
# When a rank dies, torchrun starts all ranks again, up to three times, and they continue from the last checkpoint.
set -eu
exec torchrun --nnodes "$NODES" --node-rank "$NODE" --nproc-per-node "${DEVICES:-1}" \
    --master-addr "$HEAD" --master-port "${PORT:-29500}" --max-restarts 3 --no-python \
    ./hone rlhf --model models/base --preferences pairs.jsonl --out runs/rlhf --resume
