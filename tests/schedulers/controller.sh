# shellcheck shell=bash disable=SC2016,SC2034,SC2154 # shares variables with suite.sh
# The controller, with its default settings and no settings file. For Slurm this is the short pass of CI.
unset CLUSTERRAS_SCHEDULER_CONFIG
with_checks
set_up
start_cluster
admin transfer --to n3 >>report.log || shows '.master == "n3"' status
eventually shows '.node == "n3" and .known_count == 3 and .problems == []' scheduler status

before_panic
fault n3 2 'bad "sda" $(id) : reboot complete'
eventually is_drained n3 'check disk: bad sda $(id) - reboot complete'
work_continues
passed "a critical condition drains its node and spares its work"

fault n2 2
eventually has_problem drain_cap_reached
is_blocked n2 'cap is reached'
is_free n2
admin nodes quarantine n2 --why suspect >>report.log
eventually is_drained n2 'quarantine: *suspect*'
passed "a node above the cap stays in service, and health says so; an operator's quarantine does not wait"

panic 'Oops in the master'
is_marked n3 "$incident" 'panic: Oops in the master'
after_panic
passed "the next master marks the one that has panicked"

boot n3
eventually is_drained n3 'check disk: *'
passed "a crashed node that is still critical stays out, although the cap is reached"

admin maintenance n3 --for 10m --why repair >>report.log
hold n2
fault n3 0
fault n2 0
admin nodes release n2 --why fine >>report.log
eventually is_blocked n3 'in maintenance'
is_drained n3 'check disk: *'
end_maintenance
eventually is_free n3
after_rejoin
eventually is_held n2
passed "maintenance and an administrator's drain outlast the fault"

admin scheduler status >status.log
grep -q '^done  *n3  *release' status.log
passed "rasctl shows what was done"
