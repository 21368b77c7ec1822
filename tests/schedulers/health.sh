# shellcheck shell=bash disable=SC2016,SC2034,SC2154 # shares variables with suite.sh
# Quarantine, drains and the check before release. Conditions come from a check that rasd runs on each node.
base_settings='{interval_ms: 1000, drain_max_percent: 50}'
settings '{}'
with_checks

rejoin() {
    boot n3
    all_up
}

set_up
start_cluster
admit_agents
join_agent

limits '{quarantine_failures: 3}'
for crash in first second; do
    panic "$crash"
    rejoin
    eventually is_free n3
done
panic third
rejoin
eventually is_drained n3 'quarantine: 3 failures*'
admin nodes release n3 --why repaired >>report.log
eventually is_free n3
limits '{quarantine_failures: 0}'
passed "the third crash quarantines the node, until an operator releases it"

before_panic
fault n2 1
fault n3 2 'bad "sda" $(id) State=DOWN'
eventually is_drained n3 'check disk: bad sda $(id) State=DOWN'
next_pass
before=$(snapshot n3)
next_pass
equal "$(snapshot n3)" "$before"
work_continues
is_free n2
passed "a critical condition drains its node and spares its work; a warning does nothing"

panic "while drained"
next_pass
is_marked n3 "$incident" "panic: while drained"
after_panic
rejoin
eventually is_drained n3 'check disk: *'
passed "a crash of a drained node marks it, and it is drained again after the boot"

fault other1 2
eventually is_drained other1 'check disk: broken'
fault n2 2
eventually shows 'any(.problems[]; test("next: n2.*allows 2 of 4"))' scheduler status
is_free n2
fault n3 0
eventually is_free n3
eventually is_drained n2 'check disk: broken'
after_rejoin
fault other1 0
eventually is_free other1
passed "an agent is drained too; a node above the cap waits until another has returned"

fault n2 0
eventually is_free n2
hold n3
fault n3 2
next_pass
fault n3 0
next_pass
eventually is_held n3
unhold n3
passed "an administrator's drain outlasts a condition"

settings '{check: ["/bin/sh", "\(env.PWD)/site check"], check_timeout_ms: 2000}'
echo 'echo "checked $1 $CLUSTERRAS_NODE"; exit 3' >'site check'
panic checked
rejoin
eventually is_blocked n3 'the check exited with 3'
grep -q 'checked n3 n3' n[123].log
echo 'trap "" TERM; sleep 600' >'site check'
eventually is_blocked n3 'did not end within 2 s'
is_marked n3 "$incident" "panic: checked"
passed "a node whose check fails or hangs is not released"

# This check passes, but only after it has quarantined the node.
echo 'rasctl --credentials cluster/admin nodes quarantine "$CLUSTERRAS_NODE" --why meanwhile' >check.new && mv check.new 'site check'
eventually is_drained n3 'quarantine: *meanwhile*'
shows '[.done[] | select(.node == "n3" and (.action == "mark" or .action == "release"))][0].action == "mark"' scheduler status
echo true >'site check'
admin nodes release n3 --why fine >>report.log
eventually is_free n3
passed "a node that passes its check is released, unless it was quarantined meanwhile"

echo false >'site check'
echo '{"chek": []}' >schedulers.json
eventually has_problem scheduler_settings
panic "bad settings"
rejoin
eventually is_blocked n3 'the check exited with 1'
is_marked n3 "$incident" "panic: bad settings"
echo true >'site check'
eventually is_free n3
printf '\xef\xbb\xbf{"drain": true,\r\n"interval_ms": 1000}\r\n' >schedulers.json
eventually has_problem scheduler_settings false
passed "after bad settings, the last valid ones still mark, check and release"

panic "before a slow check"
echo "until [ -e '$PWD/repaired' ]; do sleep 0.2; done" >n3.check
rejoin
eventually is_blocked n3 'its check disk has not passed'
admin transfer >>report.log
eventually is_blocked n3 'its check disk has not passed'
is_marked n3 "$incident" "panic: before a slow check"
touch repaired
eventually is_free n3
passed "a node stays out until its own check has passed in the new boot, whichever server is master"
