#!/usr/bin/env bash
# Runs examples/cluster/slurm.sbatch with two ranks under a real Slurm, whose time limit stops the job twice.
# Ends with 1 unless the job continues to the losses of an unbroken run, and a cancelled or refused job stays ended.
# Needs root, iproute2, two CPUs, and Debian's slurmctld, slurmd, slurm-client and munge. The daemons get their own
# network namespace, so they reach no other machine.
#
# usage: slurm.sh WORK_DIR
#
#   PACKAGES   a folder into which dpkg -x has unpacked these packages, if they are not installed
set -euo pipefail
if [ $# -ne 1 ]; then sed -n '2,9s/^# \{0,1\}//p' "$0" >&2; exit 2; fi
ROOT=$(cd "$(dirname "$0")/../../.." && pwd)
if [ -z "${ISOLATED-}" ]; then
    "$ROOT/hone" version >/dev/null # a build needs the network
    ISOLATED=yes exec unshare --net "$0" "$@"
fi
mkdir "$1"
cd "$1"
STEPS=8
libraries=${PACKAGES-}/usr/lib/$(uname -m)-linux-gnu
export PATH=${PACKAGES-}/usr/bin:${PACKAGES-}/usr/sbin:$PATH SLURM_CONF=$PWD/slurm.conf
[ -z "${PACKAGES-}" ] || export LD_LIBRARY_PATH=$libraries:$libraries/slurm-wlm

fail() { tail -n 15 ./*.log ./*.out || true; echo "$1"; exit 1; }
field() { scontrol -o show job "$job" | sed -n "s/.* $1=\([^ ]*\).*/\1/p"; }
has_ended() { [[ $(field JobState) =~ COMPLETED|FAILED|CANCELLED|TIMEOUT ]]; }
is_pending() { [ "$(field JobState)" = PENDING ]; }
is_empty() { [ -z "$(squeue -h)" ]; }
losses() { sed -n 's/.*"loss": *\([^,}]*\).*/\1/p' "$1/metrics.jsonl"; }
submit() { job=$(sbatch --parsable --nodes=1 --ntasks-per-node=2 --cpus-per-task=1 "$ROOT/examples/cluster/slurm.sbatch"); }
ranks() { scontrol listpids "$job" 2>/dev/null | awk '$3 ~ /^[0-9]+$/ { print $1 }'; }
has_ranks() { [ -n "$(ranks)" ]; }
has_signal() { [ "$(grep -c 'warning signal' slurmctld.log)" -ge "$1" ]; }

await() { # PAUSE, then a condition
    SECONDS=0
    until "${@:2}"; do
        [ $SECONDS -lt 900 ] || fail "waited in vain for: ${*:2}"
        sleep "$1"
    done
}

stop_slurm() {
    scancel --user=root && await 1 is_empty || true
    kill "${daemons[@]}"
    wait
}

ip link set lo up
ip address add 127.0.0.2/8 dev lo # with 127.0.0.1 alone, Slurm's name lookup finds no IPv4
cat >slurm.conf <<END
ClusterName=check
SlurmctldHost=$(hostname -s)(127.0.0.1)
AuthInfo=socket=$PWD/munge.socket,cred_expire=10
PluginDir=$libraries/slurm-wlm
StateSaveLocation=$PWD/state
SlurmdSpoolDir=$PWD/spool
SlurmctldPidFile=$PWD/slurmctld.pid
SlurmdPidFile=$PWD/slurmd.pid
SlurmctldDebug=debug
MailProg=/bin/true
ProctrackType=proctrack/linuxproc
TaskPlugin=task/affinity
SelectType=select/cons_tres
SelectTypeParameters=CR_CPU
SchedulerParameters=sched_interval=2
SlurmdParameters=config_overrides
NodeName=localhost NodeAddr=127.0.0.1 CPUs=2
PartitionName=all Nodes=localhost Default=YES
END
mkdir state spool models
mungekey --create --keyfile="$PWD/munge.key"
munged -F -f --socket="$PWD/munge.socket" --key-file="$PWD/munge.key" --pid-file="$PWD/munge.pid" \
    --seed-file="$PWD/munge.seed" >munge.log 2>&1 &
daemons=($!)
trap stop_slurm EXIT
await 0.2 test -S munge.socket
slurmctld-wlm -D >slurmctld.log 2>&1 &
daemons+=($!)
slurmd-wlm -D -N localhost -d "$(command -v slurmstepd-wlm)" >slurmd.log 2>&1 &
daemons+=($!)
sinfo --version

ln -s "$ROOT/testkit/src/main/resources/golden/runs/init" models/base
cat >hone <<END
#!/bin/sh
exec "$ROOT/hone" "\$@" --device cpu --dtype fp32 --chat_template none --max_steps $STEPS --logging_steps 1 \\
    --per_device_train_batch_size 8 --num_generations 4 --max_completion_length 8 --verdict false --samples 0 \\
    --rehearsal_rows 0 --gate_accuracy 1e-9 --fail_if_length_suffices false
END
chmod +x hone

echo '{"prompt": "A row without answers"}' >pairs.jsonl
submit
await 1 has_ended
[ "$(field ExitCode) $(field Restarts)" = '2:0 0' ] || fail "the refused job has not ended with code 2"
echo "a refused job ends with code 2"

for i in $(seq 120); do echo "{\"prompt\": \"Say $i:\", \"chosen\": \" red.\", \"rejected\": \" cat.\"}"; done >pairs.jsonl
submit
await 1 has_ranks
scancel "$job"
await 1 has_ended
[ "$(field JobState) $(field Restarts)" = 'CANCELLED 0' ] || fail "the cancelled job has started again"
echo "a cancelled job stays cancelled"

submit
stops=0
for stage in sft grpo; do
    await 0.05 grep -qs '"loss"' "runs/rlhf/$stage/metrics.jsonl"
    # Slurm looks at the limits every 30 seconds. The pause keeps this tiny training from ending before that.
    mapfile -t paused < <(ranks)
    kill -STOP "${paused[@]}"
    scontrol update JobId="$job" EndTime=now+150
    stops=$((stops + 1))
    await 0.5 has_signal $stops
    sleep 2
    kill -CONT "${paused[@]}" 2>/dev/null || true
    await 1 is_pending
    scontrol update JobId="$job" TimeLimit=12:00:00
    echo "$stage: the time limit has stopped the job after step $(losses "runs/rlhf/$stage" | wc -l), and it is queued again"
done
await 1 has_ended
[ "$(field JobState) $(field Restarts)" = 'COMPLETED 2' ] || fail "the job has not completed after two restarts"

./hone rlhf --model models/base --preferences pairs.jsonl --out runs/unbroken --threads 1 >unbroken.log 2>&1 ||
    fail "the unbroken run has failed"
for stage in sft reward grpo; do
    grep -q ranks/slowest "runs/rlhf/$stage/metrics.jsonl" || fail "$stage ran on one rank"
    paste <(losses "runs/unbroken/$stage") <(losses "runs/rlhf/$stage") |
        awk -v stage="$stage" -v steps=$STEPS '{ gap = sqrt(($1 - $2) ^ 2) } gap > most { most = gap } NF != 2 { bad = 1 }
            END { printf "%s: %d losses differ by at most %.1e\n", stage, NR, most; exit bad || most > 1e-5 || NR != steps }' ||
        fail "the losses differ from those of the unbroken run"
done
