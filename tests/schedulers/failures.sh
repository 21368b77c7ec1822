# shellcheck shell=bash disable=SC2016,SC2154 # suite.sh sets the variables
# Marks and releases, with default settings.
set_up
start_cluster

admin drill panic n3 --window-ms 35000 >>report.log
incident=$(newest n3)
handled
is_free n3
admin events close "$incident" >>report.log
for other in PowerOff OutOfMemory MemoryFault LinkChange; do equal "$(kind=$other mark n3 1 2>&1; echo $?)" 0; done
is_free n3
passed "drills and events that a node survives change nothing"

before_panic
panic $'Oops "x" $(id) State=RESUME\n\e[2J'
is_marked n3 "$incident" 'panic: Oops  x  $(id) State=RESUME  [2J'
is_free n2
after_panic
passed "a panic marks its node, with the cause as plain text"

before=$(snapshot n3)
mark n3 "$incident"
release
equal "$(snapshot n3)" "$before"
passed "a repeated mark and an early release change nothing"

boot n3
notified closed sent
is_free n3
after_rejoin
all_up
passed "the mark is removed when the node rejoins"

kill -STOP "${pids[n3]}"
eventually shows '.members[2].open_incident != null' status --node n1
incident=$(newest n3)
handled
is_marked n3 "$incident" unresponsive
kill -CONT "${pids[n3]}"
eventually is_free n3
all_up
passed "a hung node is marked until it responds again"

hold n3
panic "held before"
boot n3
notified closed sent
is_held n3
unhold n3
all_up
passed "an administrator's earlier mark stays"

panic "held after"
hold n3
boot n3
notified closed sent
is_held n3
unhold n3
all_up
passed "an administrator's later mark stays"

panic "closed by hand"
eventually shows '.members[2].health | . != "up" and . != "degraded"' status --node n1
admin events close "$incident" >>report.log
notified closed sent
is_marked n3 "$incident" "panic: closed by hand"
boot n3
all_up
release
is_free n3
passed "closing the incident of a dead node does not release it; the timer's command does after the rejoin"

panic outage
stop_server
boot n3
notified closed failed
start_server
is_marked n3 "$incident" "panic: outage"
all_up
release &
release
wait $!
is_free n3
passed "two concurrent releases make up for one that failed in a scheduler outage"

admin maintenance n3 --for 10m --why test >>report.log
admin transfer --to n3 >>report.log
eventually shows '.master == "n3"' status --node n1
panic muted
is_marked n3 "$incident" "panic: muted"
boot n3
notified opened muted
all_up
release
is_marked n3 "$incident" "panic: muted"
end_maintenance
release
is_free n3
passed "a master that panics in maintenance is marked, and released only after the maintenance"

CLUSTERRAS_CAUSE=BUG CLUSTERRAS_MESSAGE=other CLUSTERRAS_SIGNATURE=ab12 CLUSTERRAS_DUMPING=1 mark other1 1 2>>mark.log
mark n2 999999 2>>mark.log
release
is_marked other1 1 "panic: BUG (signature ab12) (writing a dump)"
is_marked n2 999999 panic
passed "marks of another cluster's node, or of an incident that rasd does not know yet, stay"

mark absent 1 2>last.log
grep -q 'nothing to do' last.log
refused CLUSTERRAS_VICTIM mark 'n[1-3]' 1
refused CLUSTERRAS_INCIDENT mark n1 ''
refused usage "$handler" undo
is_free n1
passed "unknown nodes are skipped and bad calls are refused"

admit_agents
join_agent
stop other1
eventually shows '.nodes[0].state == "agent_down"' nodes other1
release
is_marked other1 1 "panic: BUG (signature ab12) (writing a dump)"
join_agent
release
is_free other1
stop other1
admin nodes remove other1 --force >>report.log
mark other1 1 2>>mark.log
passed "an agent's mark is removed once the agent is up"

further_steps
