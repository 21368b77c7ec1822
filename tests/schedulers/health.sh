# shellcheck shell=bash disable=SC2016,SC2034,SC2154 # shares variables with suite.sh
# Quarantine, drains and the check before release. Conditions come from a check that rasd runs on each node.
manual_filter='.[1].channels[0] |= (.events += ["condition"] | .group = true | .group_wait_ms = 200)'
with_checks

rejoin() {
    boot n3
    notified closed sent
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
    is_free n3
done
panic third
rejoin
release
is_drained n3 'quarantine: 3 failures*'
admin nodes release n3 --why repaired >>report.log
eventually is_free n3
limits '{quarantine_failures: 0}'
passed "the third crash quarantines the node, until an operator releases it"

fault n3 2
admin nodes quarantine n2 --why suspect >>report.log
panic "not asked for"
rejoin
release
is_free n3
is_free n2
fault n3 0
passed "without the drain setting, conditions and quarantine remove no node"

printf '\xef\xbb\xbf{"drain": true,\r\n"drain_max_percent": 50}\r\n' >schedulers.json
release
is_drained n2 'quarantine: *suspect*'
admin nodes release n2 --why cleared >>report.log
eventually is_free n2
passed "the timer's command drains a node whose event has passed"

before_panic
fault n2 1
fault n3 2 'bad "sda" $(id) State=DOWN'
eventually is_drained n3 'check disk: bad sda $(id) State=DOWN'
before=$(snapshot n3)
release
equal "$(snapshot n3)" "$before"
work_continues
is_free n2
passed "a critical condition drains its node and spares its work; a warning does nothing"

panic "while drained"
release
is_marked n3 "$incident" "panic: while drained"
after_panic
rejoin
eventually is_drained n3 'check disk: *'
passed "a crash of a drained node marks it, and it is drained again after the boot"

fault other1 2
eventually is_drained other1 'check disk: broken'
fault n2 2
release
is_free n2
grep -q 'next: n2.*allows 2 of 4' release.log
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
release
fault n3 0
release
is_held n3
unhold n3
passed "an administrator's drain outlasts a condition"

settings '{check: ["/bin/sh", "\(env.PWD)/site check"], check_timeout_ms: 2000}'
echo 'echo "checked $1 $CLUSTERRAS_NODE"; exit 3' >'site check'
panic checked
rejoin
release
grep -q 'checked n3 n3' n[123].log
grep -q 'the check exited with 3' release.log
echo 'trap "" TERM; sleep 600' >'site check'
release
grep -q 'did not end within 2 s' release.log
is_marked n3 "$incident" "panic: checked"
passed "neither the channel nor the timer releases a node whose check fails or hangs"

for bad in '{"chek": []}@unknown setting "chek"' '{"check": "x"}@check must be' '{"drain": "no"}@drain must be' \
    '{"drain_max_percent": 0}@from 1 to 100' '{@schedulers.json: ' '@one JSON object'; do
    echo "${bad%@*}" >schedulers.json
    refused "${bad#*@}" "$handler" release
done
mark n2 999999 2>>mark.log
is_marked n2 999999 panic
passed "bad settings stop releases, but not marks"

# Muted, so that only this run acts.
admin mute add --all --for 10m >>report.log
settings '{check: ["/bin/sh", "\(env.PWD)/site check"]}'
echo 'rasctl --credentials cluster/admin nodes quarantine "$CLUSTERRAS_NODE" --why meanwhile' >'site check'
release
is_marked n3 "$incident" "panic: checked"
shows '.nodes[0].quarantined' nodes n3
echo true >'site check'
admin nodes release n3 --why fine >>report.log
release
is_free n3
passed "a node that passes its check is released, unless it was quarantined meanwhile"
