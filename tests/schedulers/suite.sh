# shellcheck shell=bash disable=SC2016
# The steps that both schedulers share. slurm.sh and kubernetes.sh supply the server, the checks and further steps.
set -Eeuo pipefail
(($$ == 1)) || { echo "start this with ./x e2e schedulers, which gives it private namespaces" >&2 && exit 2; }
here=$(dirname "${BASH_SOURCE[0]}") scheduler=$1
handler=$HOME/libexec/clusterras/$scheduler
declare -A pids
trap 'echo "${BASH_SOURCE[0]##*/}:$LINENO: $BASH_COMMAND failed" >&2' ERR
trap 'exit 130' TERM
# The caller holds standard input open for as long as it lives.
{ cat && kill $$; } <&0 &
exec </dev/null
ip link set lo up
hostname localhost

passed() { echo "ok   $scheduler: $1" | tee -a "$HOME/passed"; }
spawn() { "${@:2}" >>"$1.log" 2>&1 & pids[$1]=$!; }
stop() { kill "-${2:-KILL}" "${pids[$1]}" && { wait "${pids[$1]}" || true; } 2>/dev/null; }
equal() { [[ $1 == "$2" ]] || { echo "line ${BASH_LINENO[0]}: expected '$2', got '$1'" >&2 && return 1; }; }

eventually() {
    local deadline=$((SECONDS + 90))
    until "$@" >last.log 2>&1; do
        ((SECONDS < deadline)) || { echo "line ${BASH_LINENO[0]}: timed out: $*: $(<last.log)" >&2 && return 1; }
        sleep 0.3
    done
}

# refused TEXT COMMAND...
refused() {
    if "${@:2}" 2>last.log; then echo "succeeded: ${*:2}" >&2 && return 1; fi
    grep -qF -- "$1" last.log || { cat last.log >&2 && return 1; }
}

admin() { rasctl --credentials cluster/admin "$@"; }
shows() { equal "$(admin "${@:2}" --json | jq "$1")" true; }
release() { CLUSTERRAS_TOPOLOGY=$PWD/cluster/n1/topology.json "$handler" release 2>>release.log; }
newest() { admin events list --victim n3 --count 1 --json | jq -e '(.incidents // [.])[0].id'; }
handled() { eventually shows '.handler_results[0].outcome == "done"' events show "$incident"; }
notified() { eventually shows "any(.notices[]; .moment == \"$1\" and .stage == \"$2\")" events show "$incident"; }
all_up() { eventually shows 'all(.members[]; .health == "up" and .voter and .open_incident == null)' status --node n1; }

# mark NODE INCIDENT [OPTION]: as rasd calls it.
mark() { CLUSTERRAS_VICTIM=$1 CLUSTERRAS_INCIDENT=$2 CLUSTERRAS_KIND=${kind:-Panic} "$handler" mark "${@:3}"; }

boot() {
    cat /proc/sys/kernel/random/uuid >"cluster/$1/boot-id"
    spawn "$1" env "CLUSTERRAS_TOPOLOGY=$PWD/cluster/$1/topology.json" \
        rasd --config "cluster/$1/rasd.json" --boot-id-file "cluster/$1/boot-id"
}

panic() {
    rasctl --topology cluster/n3/topology.json --node n3 report panic --message "$1" >>report.log
    stop n3
    incident=$(newest)
    handled
}

start_cluster() {
    local node
    jq -n '{version: 1, cluster: "lab", timing: {profile: "calm"},
        nodes: [range(1; 4) | {name: "n\(.)", addresses: ["127.0.0.1\(.)"]}]}' >topology.json
    rasctl init --topology topology.json >init.log
    # The handler and the channel are the manual's, plus the optional kind "silent".
    sed -n '/^```json/,/^```/{/^```/!p}' "$here/../../docs/schedulers.md" | jq -s --arg handler "$handler" '
        (.[0].handlers[0], .[1].channels[0]) |= (.command[0] = $handler | .events = (.events + ["silent"] | unique))' >manual.json
    for node in n1 n2 n3; do
        jq '.[1]' manual.json >"cluster/$node/notifications.json"
        jq -s '.[0] + .[1][0] + {data: "data"} | del(.sources)' "cluster/$node/rasd.json" manual.json >node.json
        mv node.json "cluster/$node/rasd.json"
        boot "$node"
    done
    all_up
    eventually shows '.handlers | length == 1' status
}

# shellcheck source=/dev/null
. "$here/$scheduler.sh"
set_up
start_cluster

admin drill panic n3 --window-ms 35000 >>report.log
incident=$(newest)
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
incident=$(newest)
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
is_free n3
passed "a muted master that panics is marked, and the timer's command releases it"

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

jq '.limits.agent_port = 7401' topology.json >agents.json
admin topology apply agents.json --yes >>report.log
rasctl token create site --role join >join-token 2>>report.log
join_agent() {
    spawn agent rasd agent --server 127.0.0.11 --ca cluster/admin/ca.crt --token-file join-token --name other1 \
        --listen 127.0.0.14 --data agent-data --sources kmsg --kmsg /dev/null
    eventually shows '.nodes[0].state == "up"' nodes other1
}
join_agent
stop agent
eventually shows '.nodes[0].state == "agent_down"' nodes other1
release
is_marked other1 1 "panic: BUG (signature ab12) (writing a dump)"
join_agent
release
is_free other1
stop agent
admin nodes remove other1 --force >>report.log
mark other1 1 2>>mark.log
passed "an agent's mark is removed once the agent is up"

further_steps
