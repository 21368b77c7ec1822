# shellcheck shell=bash
# slurmctld, and a slurmd for n3. Sourced by suite.sh.
incident= # set by panic, in suite.sh
history= # set in failures.sh
export SLURM_CONF=$PWD/slurm.conf

set_up() {
    mkdir state spool
    install /dev/stdin reboot <<<$'#!/bin/sh\necho >>'"$PWD/reboots"
    cat >"$SLURM_CONF" <<END
ClusterName=lab
SlurmctldHost=localhost(127.0.0.1)
SlurmUser=root
AuthType=auth/none
CredType=cred/none
ProctrackType=proctrack/pgid
MailProg=/bin/true
StateSaveLocation=$PWD/state
SlurmdSpoolDir=$PWD/spool
SlurmctldPidFile=$PWD/slurmctld.pid
SlurmdPidFile=$PWD/slurmd.pid
SlurmdTimeout=0
RebootProgram=$PWD/reboot
SelectType=select/cons_tres
SelectTypeParameters=CR_CPU
SlurmdParameters=config_overrides
SchedulerParameters=batch_sched_delay=0,bf_interval=1
SuspendProgram=/bin/true
ResumeProgram=/bin/true
SuspendTime=86400
SuspendTimeout=600
NodeName=N1,n2,n3,other1 NodeAddr=127.0.0.11,127.0.0.12,127.0.0.13,127.0.0.14 Port=6821-6824 CPUs=2
${synthetic:+NodeName=cn[1-$synthetic] NodeAddr=127.1.[0-$((synthetic / 250 - 1))].[1-250]}
PartitionName=all Nodes=ALL Default=YES
PartitionName=second Nodes=n3 Hidden=YES
END
    # Slurm resolves with AI_ADDRCONFIG, for which 127.0.0.1 does not count.
    ip address add 127.0.0.2/8 dev lo
    slurmctld -V
    start_server
    spawn slurmd slurmd -D -N n3 -f "$SLURM_CONF"
}

start_server() {
    spawn slurmctld slurmctld -D -f "$SLURM_CONF"
    eventually sinfo
}

stop_server() { stop slurmctld TERM; }
# Slurm knows n1 as N1. The checksum and the cluster are left out of our reasons.
state() { sinfo -h -p all -n "${1/#n1/N1}" -o '%T|%E' | sed -E 's/^unknown/idle/; s/^([a-z]+)\*/\1/; s/: \[[0-9a-f]{6}\] /: /; s/ \(cluster [0-9a-f.]+\)//'; }
snapshot() { sinfo -h -p all -n "$1" -o '%H %u %E'; }
is_free() { equal "$(state "$1")" 'idle|none'; }
# sinfo calls a node that is both down and drained "drained".
is_marked() { [[ $(scontrol show node "${1/#n1/N1}") == *' State=DOWN'* ]] && equal "$(state "$1" | cut -d'|' -f2-)" "ClusterRas incident $2: $3"; }
# shellcheck disable=SC2053 # a pattern
state_matches() { [[ $(state "$1") == $2 ]] || equal "$(state "$1")" "$2"; }
hold() { scontrol update "NodeName=$1" State=DRAIN 'Reason=bad DIMM'; }
is_held() { equal "$(state "$1")" 'drained|bad DIMM'; }
unhold() { scontrol update "NodeName=$1" State=RESUME; }
is_drained() { state_matches "$1" "drain*|ClusterRas condition [1-9]*: $2"; }
work_continues() { job_is RUNNING; }
job_is() { equal "$(squeue -h -t all -j "$job" -o %T)" "$1"; }

before_panic() {
    job=$(sbatch --parsable --no-requeue -w n3 --wrap 'sleep 600')
    eventually job_is RUNNING
}

after_panic() {
    eventually job_is NODE_FAIL
    # slurmd comes back before rasd and reports a reboot, which must not replace the reason.
    reboot_slurmd
}

reboot_slurmd() {
    local before
    before=$(scontrol show node n3 | grep BootTime)
    stop slurmd
    spawn slurmd slurmd -D -b -N n3 -f "$SLURM_CONF"
    eventually has_rebooted "$before"
}

has_rebooted() { scontrol show node n3 | grep BootTime | grep -vF "$1"; }

after_rejoin() {
    job=$(sbatch --parsable -w n3 --wrap true)
    eventually job_is COMPLETED
}

history_of() { scontrol show node "$1" | grep -oP '\(cluster \K[0-9a-f.]+'; }

# plant NODE INCIDENT: the mark for a panic, as this cluster writes it.
plant() {
    local text="panic (cluster $history)"
    scontrol update "NodeName=${1/#n1/N1}" State=DOWN "Reason=ClusterRas incident $2: [$(printf 'incident %s: %s' "$2" "$text" | sha256sum | head -c 6)] $text"
}

further_steps() {
    settings '{check: ["/bin/false"]}'
    next_pass
    plant n3 "$incident"
    panic again
    is_marked n3 "$incident" 'panic: again'
    passed "a second incident replaces the mark"

    # n2 and other1 still have their marks.
    settings '{}'
    scontrol update NodeName=n2,other1 State=POWER_DOWN
    eventually state_matches n2 'down[%~]|ClusterRas incident *: *'
    next_pass
    is_marked n2 999999 panic
    state_matches other1 'down[%~]|ClusterRas incident *: *'
    has_problem scheduler_mark_lost
    scontrol update NodeName=n2 State=RESUME
    eventually shows 'all(.problems[]; contains("lost history") | not)' scheduler status
    passed "a mark from lost history outlasts power saving, and health shows it until a person resumes the node"

    boot n3
    all_up
    eventually is_free n3
    scontrol update NodeName=n3 State=POWER_DOWN
    eventually state_matches n3 'idle%|none'
    rasctl --topology cluster/n3/topology.json --node n3 report reboot --message 'systemd: poweroff' &>>report.log
    stop n3
    eventually shows '.nodes[0].open_incident != null' nodes n3
    next_pass
    state_matches n3 'idle%|none'
    passed "a node that power saving shuts down is not marked, so Slurm can start it again"
}
