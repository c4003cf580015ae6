# shellcheck shell=bash
# Two hosts as network namespaces, for trouble.sh and pipeline.sh. Their names and their subnet follow from SEED.
NET=10.77.$((SEED % 250))

space() { echo "hone$SEED-$1"; }
link() { ip netns exec "$(space "$1")" "${@:2}"; }

network() {
    ip link add "hone$SEED" type bridge
    ip link set "hone$SEED" up
    for rank in 0 1; do
        ip netns add "$(space $rank)"
        ip link add "h$SEED-$rank" type veth peer name eth0 netns "$(space $rank)"
        ip link set "h$SEED-$rank" master "hone$SEED" up
        link $rank ip address add "$NET.$((rank + 1))/24" dev eth0
        link $rank ip link set lo up
        link $rank ip link set eth0 up
    done
}

remove() {
    for rank in 0 1; do
        ip netns pids "$(space $rank)" 2>/dev/null | xargs -r kill -9 2>/dev/null || true
        ip netns del "$(space $rank)" 2>/dev/null || true
        ip link del "h$SEED-$rank" 2>/dev/null || true
    done
    ip link del "hone$SEED" 2>/dev/null || true
}

losses() { sed -n 's/.*"step":\([0-9]*\).*"loss":\([-0-9.E]*\).*/\1 \2/p' "$1/metrics.jsonl"; }
