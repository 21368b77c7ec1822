# shellcheck shell=bash disable=SC2016,SC2034,SC2154 # shares variables with suite.sh
# Takes nodes out of service in every way. After each step, `rasctl nodes out` must name the nodes that the scheduler has out.
base_settings='{interval_ms: 1000, drain_max_percent: 100}'
settings '{}'
with_checks
set_up
start_cluster

agrees() {
    local node out=()
    for node in n1 n2 n3; do is_free "$node" 2>/dev/null || out+=("$node"); done
    equal "$(admin nodes out --json | jq -r '[.outages[].node] | sort | join(" ")')" "${out[*]}"
}

# is_out NODE HOLD-KINDS WAITS-FOR [JQ-CONDITION]
is_out() {
    eventually shows ".outages[0] | ([.holds[].kind] | join(\",\")) == \"$2\" and .waits_for == \"$3\" and .scheduler_state != null and (${4:-true})" nodes out "$1"
    eventually agrees
    shows "all(.nodes[]; .name != \"$1\")" nodes --is healthy
}

all_in_service() {
    eventually shows '.count == 0' nodes out
    agrees
}

slurmd_boots() { [[ $scheduler != slurm ]] || reboot_slurmd; }
outage_of() { admin nodes out "$1" --json | jq -e '.outages[0].id'; }

return_node() {
    eventually shows '.outages[0].way_back != null' nodes out "$1"
    admin nodes out "$1" --json | jq -r '.outages[0].way_back' | sed 's/rasctl/& --credentials cluster\/admin/g; s/^kubectl/& --kubeconfig=admin.kubeconfig/' | bash -e >>report.log
}

all_in_service
before_panic
fault n3 2
if [[ $scheduler == slurm ]]; then
    is_out n3 condition jobs '.scheduler_state == "draining"'
    scancel "$job"
fi
is_out n3 condition person '.cause == "check"'
first=$(outage_of n3)
admin nodes quarantine n3 --why GPU --ticket RMA-1 >>report.log
fault n3 0
is_out n3 operator person '.owner == "admin"'
passed "a condition and a quarantine"

panic "during the repair"
is_out n3 operator,failure person
slurmd_boots
settings '{check: ["/bin/sh", "-c", "echo 7 of 8 GPUs; exit 3"]}'
boot n3
all_up
return_node n3
is_out n3 test person '.scheduler_detail | contains("exited with 3: 7 of 8 GPUs")'
admin transfer >>report.log
next_pass
is_out n3 test person ".id == $first and .ticket == \"RMA-1\""
eventually has_problem out_of_service
settings '{}'
all_in_service
eventually has_problem out_of_service false
passed "a failure and a failing release check belong to the same outage, whichever server is master"

hold n3
is_out n3 scheduler person '.cause == "scheduler"'
eventually has_problem out_of_service
admin nodes take n3 >>report.log
eventually has_problem out_of_service false
return_node n3
all_in_service
passed "an administrator's own drain is listed with the way back, and health warns until it has an owner"

admin maintenance n2 --for 10m --drain --why BIOS >>report.log
is_out n2 operator person '.cause == "maintenance"'
end_maintenance
all_in_service
passed "maintenance with --drain"

rasctl --topology cluster/n3/topology.json --node n3 report reboot --message 'systemd: reboot' &>>report.log
stop n3
is_out n3 repair reboot
slurmd_boots
boot n3
all_up
all_in_service
passed "a planned reboot"

settings '{mark: ["silent"]}'
kill -STOP "${pids[n3]}"
is_out n3 failure reboot '.cause == "unresponsive" and .scheduler_state != "in service"'
stop n3
settings '{}'
slurmd_boots
boot n3
all_up
all_in_service
passed "an unresponsive node"

if [[ $scheduler == slurm ]]; then
    # Slurm sets a node down that has rebooted without its order.
    reboot_slurmd
    is_out n3 scheduler person '.scheduler_detail == "Node unexpectedly rebooted"'
    return_node n3
    all_in_service

    scontrol reboot ASAP nextstate=RESUME n3
    eventually test -s reboots
    rasctl --topology cluster/n3/topology.json --node n3 report reboot --message 'systemd: reboot' &>>report.log
    stop n3
    eventually state_matches n3 'down|ClusterRas incident *'
    job=$(sbatch --parsable -w n3 --wrap true)
    reboot_slurmd
    echo "until [ -e '$PWD/repaired' ]; do sleep 0.2; done" >n3.check
    boot n3
    is_out n3 test test '.scheduler_detail | contains("has not passed")'
    next_pass
    job_is PENDING
    touch repaired
    all_in_service
    eventually job_is COMPLETED
    passed "Slurm's own reboots: one that it did not order is listed, and after scontrol reboot no job starts before the checks"
fi

eventually shows '[.outages[].name] | contains(["check", "scheduler", "maintenance", "reboot", "unresponsive"])' stats --by cause
shows '.outages[] | select(.name == "check") | .outages == 1 and .person_hours > 0' stats --by cause
passed "the report has each cause"
