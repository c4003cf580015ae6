#!/usr/bin/env bash
# Two ranks in network namespaces of their own, as on two hosts, one of which is killed or cut off at a random moment, again and again. All must end by
# themselves, and a start with --resume must go on from the last checkpoint; each run that comes to its end must have the losses of an undisturbed one.
# Prints a line for each trouble and a summary; ends with 1 where a rank hangs or something is lost. Needs root, and iproute2.
#
# usage: HONE_JAVA='java … -cp …' trouble.sh WORK_DIR [TIMES] [KIND…]
#
#   TIMES   troubles; 100
#   KIND    kill (signal 9), down (the link of a rank goes down), loss (nothing arrives any more), slow (nothing arrives in a fifth of the time, for
#           3 s, which a run must survive); all where none is given
#   SEED    of the moments; the subnet follows from it, so that several may run at once
#   STEPS   of each run; 60
set -euo pipefail
if [ $# -lt 1 ] || [ -z "${HONE_JAVA:-}" ]; then sed -n '2,13s/^# \{0,1\}//p' "$0" >&2; exit 2; fi
WORK=$(mkdir -p "$1" && cd "$1" && pwd)
TIMES=${2:-100}
KINDS=("${@:3}")
[ ${#KINDS[@]} -gt 0 ] || KINDS=(kill down loss slow)
SEED=${SEED:-1}
RANDOM=$SEED
MODEL=$(cd "$(dirname "$0")/../../.." && pwd)/testkit/src/main/resources/golden/runs/init
STEPS=${STEPS:-60}
PATIENCE=780 # seconds after which a rank counts as hanging: silence is found out in one minute, but ten are given to ranks that have not come yet

. "$(dirname "$0")/hosts.sh"

training() { # OUT, then more settings
    echo "sft --model $MODEL --dtype fp32 --data $WORK/rows.jsonl --out $1 --chat_template none --samples 0 --per_device_train_batch_size 4
        --tensorboard false --logging_steps 1 --max_steps $STEPS --save_steps 5 ${*:2}"
}

start() { # OUT
    port=$((20000 + RANDOM % 10000))
    for rank in 0 1; do
        # shellcheck disable=SC2046,SC2086
        RANK=$rank WORLD_SIZE=2 MASTER_ADDR="$NET.1" MASTER_PORT=$port ip netns exec "$(space $rank)" $HONE_JAVA \
            dev.hone.cli.main.Main $(training "$1" --resume) >"$WORK/rank-$rank.log" 2>&1 &
        pids[rank]=$!
    done
}

last_checkpoint() { # those that are whole have their final name
    { find "$1" -maxdepth 1 -name 'checkpoint-*' 2>/dev/null || true; } | sed -n 's/.*checkpoint-\([0-9]*\)$/\1/p' | sort -n | tail -n 1
}

same() { # OUT: each step once, with the loss that it had without trouble
    paste -d ' ' <(losses "$WORK/calm") <(losses "$1") |
        awk -v steps=$STEPS '$1 != $3 || ($2 - $4) ^ 2 > 1e-6 { bad = 1 } END { exit bad || NR != steps }'
}

trouble() { # KIND RANK
    case $1 in
        kill) kill -9 "${pids[$2]}" 2>/dev/null || true ;;
        down) link "$2" ip link set eth0 down ;;
        loss) ip link set "h$SEED-$2" nomaster ;; # nobody is told that the way ends there
        slow)
            for _ in $(seq 6); do
                ip link set "h$SEED-$2" nomaster
                sleep 0.1
                ip link set "h$SEED-$2" master "hone$SEED"
                sleep 0.4
            done
            ;;
    esac
}

repair() {
    for rank in 0 1; do
        link $rank ip link set eth0 up
        ip link set "h$SEED-$rank" master "hone$SEED"
    done
}

ended() { # whether both have ended in time
    for _ in $(seq $((PATIENCE * 5))); do
        if ! kill -0 "${pids[0]}" 2>/dev/null && ! kill -0 "${pids[1]}" 2>/dev/null; then return 0; fi
        sleep 0.2
    done
    for pid in "${pids[@]}"; do kill -QUIT "$pid" 2>/dev/null || true; done # their stacks are in the logs
    sleep 2
    return 1
}

remove
trap remove EXIT
network
for i in $(seq 24); do echo "{\"prompt\": \"Say $i: \", \"completion\": \"It is $i.\"}"; done >"$WORK/rows.jsonl"
pids=(0 0)
run=0
rm -rf "$WORK/calm" "$WORK"/run-*
began=$SECONDS
start "$WORK/calm"
wait "${pids[@]}"
LIFE=$(((SECONDS - began) * 10)) # tenths of a second from start to end
echo "$STEPS steps without trouble take $((LIFE / 10)) s"
out=$WORK/run-0
hangs=0 lost=0 whole=0
for i in $(seq "$TIMES"); do
    kind=${KINDS[(RANDOM >> 4) % ${#KINDS[@]}]}
    struck=$(((RANDOM >> 4) % 2))
    moment=$((RANDOM % LIFE))
    before=$(last_checkpoint "$out")
    start "$out"
    sleep "$((moment / 10)).$((moment % 10))"
    kept=$(last_checkpoint "$out")
    trouble "$kind" $struck
    began=$SECONDS
    if ! ended; then
        hangs=$((hangs + 1))
        cp "$WORK/rank-0.log" "$WORK/hang-$i-0.log"
        cp "$WORK/rank-1.log" "$WORK/hang-$i-1.log"
        for pid in "${pids[@]}"; do kill -9 "$pid" 2>/dev/null || true; done
    fi
    took=$((SECONDS - began))
    codes=
    for pid in "${pids[@]}"; do
        code=0
        wait "$pid" 2>/dev/null || code=$?
        codes="$codes $code"
    done
    repair
    from=$(sed -n 's/^resuming after step \([0-9]*\).*/\1/p' "$WORK/rank-0.log")
    after=$(last_checkpoint "$out")
    echo "$i: $kind of rank $struck after $((moment / 10)).$((moment % 10)) s; ended after $took s with$codes; went on from ${from:-the start}," \
        "kept ${after:-nothing}"
    if [ "${after:-0}" -lt "${kept:-0}" ] || { [ -n "$from" ] && [ "$from" -lt "${before:-0}" ]; }; then
        echo "    lost: there was a checkpoint of step ${kept:-0}"
        lost=$((lost + 1))
    fi
    if [ "$codes" = " 0 0" ]; then
        whole=$((whole + 1))
        same "$out" || { echo "    $out has other losses than without trouble"; lost=$((lost + 1)); }
        run=$((run + 1))
        out=$WORK/run-$run
    fi
done
echo "$TIMES troubles: $hangs times a rank hung, $lost times something was lost; $whole runs came to their end"
[ $((hangs + lost)) -eq 0 ]
