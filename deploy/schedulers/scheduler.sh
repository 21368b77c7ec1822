# shellcheck shell=bash
# Shared by the slurm and kubernetes handlers (docs/schedulers.md). Each defines:
#   mark NODE INCIDENT CAUSE
#   list_marks                    prints "NODE INCIDENT SCHEDULER-NAME" for each mark that it made
#   unmark SCHEDULER-NAME INCIDENT
# and may replace is_powered_down.
set -euo pipefail
shopt -s inherit_errexit
export LC_ALL=C
PATH=$PATH:$(dirname "${BASH_SOURCE[0]}")/../../bin

log() { printf 'clusterras %s: %s\n' "${0##*/}" "$1" >&2; }
fail() { log "$1" && exit "${2:-1}"; }
require() { command -v "$1" >/dev/null || fail "$1 is not in PATH ($PATH); install it" 127; }

# is_powered_down SCHEDULER-NAME: the scheduler has switched the node off, and switches it on only once it is unmarked.
is_powered_down() { false; }

run_mark() {
    local node=${CLUSTERRAS_VICTIM-} incident=${CLUSTERRAS_INCIDENT-} cause=${CLUSTERRAS_CAUSE:-${CLUSTERRAS_MESSAGE-}} kind
    [[ ${CLUSTERRAS_DRILL-} != 1 ]] || return 0
    [[ -z ${CLUSTERRAS_MOMENT-} ]] || fail "a notification channel must run release, not mark" 2
    [[ $node =~ ^[a-z0-9][a-z0-9-]*$ && $incident =~ ^[1-9][0-9]*$ ]] ||
        fail "mark needs a node name in CLUSTERRAS_VICTIM and a number in CLUSTERRAS_INCIDENT; run it as a handler" 2
    case ${CLUSTERRAS_KIND-} in
    Panic) kind=panic ;;
    KernelReboot) kind=reboot ;;
    Silent) kind=unresponsive ;;
    '') fail "mark needs CLUSTERRAS_KIND; run it as a handler" 2 ;;
    *) return 0 ;; # The node survives the other kinds, and a power-off can still be vetoed.
    esac
    # The cause is untrusted, and ends up in terminals and in Slurm's accounting database.
    cause="$kind${cause:+: ${cause:0:200}}${CLUSTERRAS_SIGNATURE:+ (signature $CLUSTERRAS_SIGNATURE)}"
    [[ ${CLUSTERRAS_DUMPING-} != 1 ]] || cause+=" (writing a dump)"
    cause=${cause//[^[:print:]]/?}
    mark "$node" "$incident" "${cause//[\"\'\\|]/ }"
}

# The status, with the agents among its members. They are read afterwards from the same server, so they are at least as new.
read_status() {
    local status
    status=$(rasctl status --json)
    jq -e '.agents' <<<"$status" >/dev/null || { echo "$status" && return; }
    { echo "$status" && rasctl nodes --role agent --limit 100000 --json --node "$(jq -r .node <<<"$status")"; } |
        jq -cs '.[1].nodes as $agents | .[0] | {master, commit_index, members: (.members + [$agents[] | {name, health: .state, open_incident}])}'
}

# has_rejoined STATUS NODE INCIDENT. An incident's number is its log index, so a lagging rasd is not trusted.
has_rejoined() {
    jq -e --arg node "$2" --argjson incident "$3" '
        .master != null and .commit_index >= $incident and
        any(.members[]; .name == $node and .open_incident == null and (.health == "up" or .health == "degraded"))
    ' <<<"$1" >/dev/null
}

is_member() { jq -e --arg node "$2" 'any(.members[]; .name == $node)' <<<"$1" >/dev/null; }

# Goes by the cluster's state, not by the event that started it: it is safe at any time, and makes up for missed runs.
run_release() {
    local marks status node incident name result=0
    [[ ${CLUSTERRAS_MOMENT-} != opened && ${CLUSTERRAS_DRILL-} != 1 ]] || return 0
    require rasctl
    require jq
    marks=$(list_marks)
    [[ -n $marks ]] || return 0
    # An incident can close just before the node's first heartbeat arrives.
    for _ in 1 2 3 4 5; do
        status=$(read_status)
        if [[ -z ${CLUSTERRAS_VICTIM-} ]] || has_rejoined "$status" "$CLUSTERRAS_VICTIM" 0; then break; fi
        sleep 0.5
    done
    while read -r node incident name; do
        has_rejoined "$status" "$node" "$incident" ||
            { is_member "$status" "$node" && is_powered_down "$name" </dev/null; } || continue
        # As a job, so that errexit applies inside it and one failure does not stop the other nodes.
        unmark "$name" "$incident" </dev/null &
        wait $! || result=1
    done <<<"$marks"
    return "$result"
}
