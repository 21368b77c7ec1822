# shellcheck shell=bash disable=SC2016,SC2034,SC2154 # shares variables with suite.sh
# Marks and releases.
base_settings='{interval_ms: 1000}'
settings '{}'
set_up

rejoin() {
    boot n3
    all_up
}

node_filter='del(.scheduler)' start_cluster
crash unmarked
rejoin
plant n3 "$incident"

for node in n1 n2 n3; do
    jq --arg scheduler "$scheduler" '.scheduler = $scheduler' "cluster/$node/rasd.json" >node.json
    mv node.json "cluster/$node/rasd.json"
    stop "$node" TERM
    start "$node"
    all_up
done
eventually is_free n3
passed "a controller that is turned on later releases a node that was marked before"

admin drill panic n3 --window-ms 35000 >>report.log
next_pass
is_free n3
admin events close "$(newest n3)" >>report.log
passed "a drill changes nothing"

before_panic
panic $'Oops "x" $(id) State=RESUME\n\e[2J'
is_marked n3 "$incident" 'panic: Oops  x  $(id) State=RESUME??[2J'
is_free n2
after_panic
passed "a panic marks its node, with the cause as plain text"

next_pass
before=$(snapshot n3)
next_pass
equal "$(snapshot n3)" "$before"
rejoin
eventually is_free n3
after_rejoin
passed "the mark stays as it is until the node rejoins"

settings '{mark: ["panic", "silent"]}'
next_pass
kill -STOP "${pids[n3]}"
eventually shows '.members[2].open_incident != null' status --node n1
incident=$(newest n3)
handled
is_marked n3 "$incident" unresponsive
kill -CONT "${pids[n3]}"
eventually is_free n3
settings '{}'
all_up
passed "a hung node is marked until it responds again"

hold n3
crash "held before"
next_pass
rejoin
next_pass
eventually is_held n3
unhold n3
passed "an administrator's earlier mark stays"

panic "held after"
hold n3
rejoin
next_pass
eventually is_held n3
unhold n3
passed "an administrator's later mark stays"

panic "closed by hand"
eventually shows '.members[2].health | . != "up" and . != "degraded"' status --node n1
admin events close "$incident" >>report.log
next_pass
is_marked n3 "$incident" "panic: closed by hand"
rejoin
eventually is_free n3
passed "closing the incident of a dead node does not release it; the rejoin does"

panic outage
stop_server
rejoin
eventually has_problem scheduler_unavailable
start_server
eventually is_free n3
passed "a node that rejoins during a scheduler outage is released after it"

admin maintenance n3 --for 10m --why test >>report.log
admin transfer --to n3 >>report.log
eventually shows '.master == "n3"' status --node n1
panic muted
rejoin
eventually is_blocked n3 'in maintenance'
is_marked n3 "$incident" "panic: muted"
# shellcheck disable=SC2034 # for plant
history=$(history_of n3)
end_maintenance
eventually is_free n3
passed "a master that panics in maintenance is marked, and released only after the maintenance"

plant other1 1
plant n2 999999
eventually is_blocked n2 "not in this server's log"
next_pass
is_marked other1 1 panic
is_marked n2 999999 panic
passed "marks of another cluster's node, or of an incident that rasd does not know, stay"

admit_agents
join_agent
eventually is_blocked other1 "not in this server's log"
admin nodes quarantine other1 --why 'to have an incident of its own' >>report.log
own=$(admin events list --victim other1 --count 1 --json | jq -e '(.incidents // [.])[0].id')
admin nodes release other1 --why fine >>report.log
plant other1 "$own"
eventually is_free other1
stop other1
eventually shows '.nodes[0].state == "agent_down"' nodes other1
plant other1 "$own"
eventually is_blocked other1 'no heartbeats'
is_marked other1 "$own" panic
admin nodes remove other1 --force >>report.log
passed "an agent's mark is removed only while the agent is up"

further_steps
