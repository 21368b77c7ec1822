# shellcheck shell=bash disable=SC2016
# suite.sh SCHEDULER PART: the fixture. SCHEDULER.sh supplies the server and the checks, and PART.sh the steps.
set -Eeuo pipefail
(($$ == 1)) || { echo "start this with ./x e2e schedulers, which gives it private namespaces" >&2 && exit 2; }
here=$(dirname "${BASH_SOURCE[0]}") scheduler=$1
declare -A pids
rasd_options=()
export CLUSTERRAS_SCHEDULER_CONFIG=$PWD/schedulers.json
echo '{}' >schedulers.json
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

admin() { rasctl --credentials cluster/admin "$@"; }
shows() { equal "$(admin "${@:2}" --json | jq "$1")" true; }
newest() { admin events list --victim "$1" --kind panic --kind silent --count 1 --json | jq -e '(.incidents // [.])[0].id'; }
handled() { eventually shows 'any(.attachments[]; .name == "scheduler-mark")' events show "$incident"; }
all_up() { eventually shows 'all(.members[]; .health == "up" and .voter and .open_incident == null)' status --node n1; }

settings() { jq -n "${base_settings:-"{}"} + $1" >settings.new && mv settings.new schedulers.json; }

end_maintenance() { admin mute end "$(admin mute list --json | jq '.mutes[0].id')" >>report.log; }

# limits JQ-OBJECT
limits() {
    admin topology get -o changed.json --force 2>>report.log
    jq ".limits += $1" changed.json >edited.json
    mv edited.json changed.json
    admin topology apply changed.json >>report.log
    cp changed.json cluster/admin/topology.json
}

admit_agents() {
    limits '{agent_port: 7401}'
    rasctl token create site --role join >join-token 2>>report.log
    mkdir cluster/other1
    jq -n --arg node other1 "{version: 1} | ${node_filter:-.}" >cluster/other1/agent.json
}

join_agent() {
    cat /proc/sys/kernel/random/uuid >cluster/other1/boot-id
    spawn other1 rasd agent --config cluster/other1/agent.json --server 127.0.0.11 --ca cluster/admin/ca.crt --token-file join-token \
        --name other1 --listen 127.0.0.14 --data "$PWD/cluster/other1/data" --boot-id-file cluster/other1/boot-id --sources kdump
    eventually shows ".nodes[0] | .state == \"up\" and .life.boot[:8] == \"$(head -c 8 cluster/other1/boot-id)\"" nodes other1
}

boot() {
    cat /proc/sys/kernel/random/uuid >"cluster/$1/boot-id"
    start "$1"
}

start() {
    spawn "$1" env "CLUSTERRAS_TOPOLOGY=$PWD/cluster/$1/topology.json" \
        rasd --config "cluster/$1/rasd.json" --boot-id-file "cluster/$1/boot-id" "${rasd_options[@]}"
}

# crash MESSAGE: n3 panics. panic also waits for its mark.
crash() {
    rasctl --topology cluster/n3/topology.json --node n3 report panic --message "$1" &>>report.log
    stop n3
    incident=$(newest n3)
}

panic() {
    crash "$1"
    handled
}

# Each node gets a check whose result is set by fault.
with_checks() {
    touch {n1,n2,n3,other1}.check
    node_filter='.checks = [{name: "disk", interval_seconds: 1, command: ["/bin/sh", "\(env.PWD)/\($node).check"]}]'
}

# fault NODE EXIT-CODE [TEXT]: waits until the cluster shows the result.
fault() {
    local severities=(null '"warning"' '"critical"')
    printf '%s\n' "${3:-broken}" >"$1.text"
    echo "cat $PWD/$1.text; exit $2" >check.new && mv check.new "$1.check"
    eventually shows "[.nodes[0].conditions[] | select(.type == \"check\")][0].severity == ${severities[$2]}" nodes "$1" --node n1
}

has_problem() { equal "$(admin health --json | jq --arg code "$1" 'any(.problems[]; .code == $code)')" "${2:-true}"; }

# is_blocked NODE TEXT: the controller has looked at the node, and says why it leaves it.
is_blocked() { shows "any(.blocked[]; .node == \"$1\" and (.detail | contains(\"$2\")))" scheduler status; }

# Waits until the controller has made a whole pass that began after this call.
next_pass() {
    for _ in 1 2; do eventually shows ".planned_unix_ms > $(date +%s%3N)" scheduler status; done
}

# A part may set node_filter, a jq filter for the file of each $node.
start_cluster() {
    local node
    jq -n '{version: 1, cluster: "lab", timing: {profile: "calm"},
        nodes: [range(1; 4) | {name: "n\(.)", addresses: ["127.0.0.1\(.)"]}]}' >topology.json
    rasctl init --topology topology.json >init.log
    for node in n1 n2 n3; do
        jq --arg scheduler "$scheduler" '. + {scheduler: $scheduler, data: "data"} | del(.sources)' "cluster/$node/rasd.json" |
            jq --arg node "$node" "${node_filter:-.}" >node.json
        mv node.json "cluster/$node/rasd.json"
        boot "$node"
    done
    all_up
}

# shellcheck source=/dev/null
. "$here/$scheduler.sh"
# shellcheck source=/dev/null
. "$here/$2.sh"
