# shellcheck shell=bash disable=SC2016,SC2034,SC2154 # shares variables with suite.sh
# The controller beside Slurm's reboot orders, its own reboots, outages and the dry run.
base_settings='{interval_ms: 1000}'
settings '{}'
with_checks
touch kmsg
node_filter+=' | if $node == "n3" then .sources = ["kmsg"] | .kmsg_file = "\(env.PWD)/kmsg" else . end'
set_up

rebooted() { equal "$(wc -l <reboots)" "$1"; }
end_job() { scancel "$job" && eventually job_is CANCELLED; }

# Slurm has run its RebootProgram for the Nth time, and the node comes back.
reboots() {
    eventually rebooted "$1"
    stop n3
    reboot_slurmd
    : >kmsg
    boot n3
    all_up
}

rasd_options=(--scheduler-dry-run)
start_cluster
fault n3 2
eventually shows '.dry_run and any(.planned[]; .node == "n3" and .action == "drain")' scheduler status
next_pass
is_free n3
grep -q 'would drain n3' n[123].log
fault n3 0
passed "a dry run shows its plan and changes nothing"

rasd_options=()
for node in n1 n2 n3; do
    stop "$node" TERM
    start "$node"
    all_up
    [[ $node != n1 ]] || eventually has_problem scheduler_differs
done
eventually has_problem scheduler_differs false
passed "health says when the servers' options differ"

before_panic
scontrol reboot reason='new kernel' nextstate=DOWN n3
fault n3 2
eventually state_matches n3 'drain*|ClusterRas condition *: check disk: broken (was: new kernel)'
fault n3 0
eventually is_blocked n3 'a reboot is pending'
end_job
reboots 1
next_pass
state_matches n3 'down|*reboot complete'
unhold n3
passed "a pending reboot does not keep a sick node in service; the release cancels neither it nor nextstate=DOWN"

before_panic
fault n3 2
eventually is_drained n3 'check disk: broken'
scontrol reboot ASAP nextstate=RESUME n3
fault n3 0
eventually is_blocked n3 'a reboot is pending'
end_job
reboots 2
eventually is_free n3
passed "reboot ASAP on top of a drain takes place"

before_panic
scontrol reboot n3
panic "with a reboot pending"
eventually job_is NODE_FAIL
eventually rebooted 3
reboot_slurmd
boot n3
all_up
eventually is_free n3
before_panic
hold n3
panic "while an administrator drains it"
after_panic
boot n3
all_up
next_pass
is_held n3
unhold n3
passed "a panic ends the jobs of a node with a pending reboot or an administrator's drain, whose reason stays"

panic "resumed by hand"
unhold n3
next_pass
is_free n3
boot n3
all_up
passed "a failed node that an administrator resumes is not marked again"

kill -STOP "${pids[slurmctld]}"
rasctl --topology cluster/n3/topology.json --node n3 report panic --message frozen --window 3s &>>report.log
stop n3
incident=$(newest n3)
eventually has_problem scheduler_unavailable
kill -CONT "${pids[slurmctld]}"
eventually is_marked n3 "$incident" 'panic: frozen'
eventually has_problem scheduler_unavailable false
passed "a frozen scheduler delays no ack and shows in health, and the mark is made once it answers"

settings '{check: ["/bin/false"]}'
boot n3
all_up
eventually is_blocked n3 'the check exited with 1'
echo '{"drian": true}' >schedulers.json
eventually has_problem scheduler_settings
next_pass
is_marked n3 "$incident" 'panic: frozen'
settings '{check: ["/bin/true"]}'
eventually is_free n3
passed "a failing check stops the release, also after the settings have become invalid"

oops() {
    eventually shows '.nodes[0].state == "up"' nodes n3
    echo "1,1,1,-;BUG: kernel NULL pointer dereference, address: 0000000000000000" >>kmsg
    eventually is_drained n3 'oops: *'
}

settings '{reboots_per_hour: 5}'
before_panic
oops
next_pass
rebooted 3
end_job
reboots 4
eventually is_free n3
oops
admin transfer >>report.log
eventually is_blocked n3 'already had its reboot'
rebooted 4
passed "a node with an oops is rebooted once it is idle, and not again when the fault returns, whichever server is master"
