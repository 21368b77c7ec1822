# shellcheck shell=bash disable=SC2016 # jq variables
# Shared by the slurm and kubernetes handlers (docs/schedulers.md). NODE is our name for a node, and NAME the scheduler's.
# A MARK is incident:ID (it has failed), condition:ID (it is drained) or none. Each handler defines:
#   mark NODE INCIDENT CAUSE
#   list_marks                    prints "NODE NAME MARK TEXT" for each mark that it made
#   list_nodes                    prints "NODE NAME free" for each node, or "held" if it must not be drained
#   drain NODE NAME MARK ID TEXT  does nothing if the node no longer has MARK
#   unmark NAME MARK              likewise
# and may replace list_powered_down and review_evictions.
set -euo pipefail
shopt -s inherit_errexit
export LC_ALL=C
PATH=$PATH:$(dirname "${BASH_SOURCE[0]}")/../../bin

log() { printf 'clusterras %s: %s\n' "${0##*/}" "$1" >&2; }
fail() { log "$1" && exit "${2:-1}"; }
require() { command -v "$1" >/dev/null || fail "$1 is not in PATH ($PATH); install it" 127; }

readonly workers=16 batch_seconds=60
result=0

# Prints the NAME of each node that the scheduler has switched off, and switches on only once it is unmarked.
list_powered_down() { :; }

# Acts on marked nodes that have since been proven dead, or have returned. It may read $cluster.
review_evictions() { :; }

# A file, not options, so that the handler, the channel and the timer cannot disagree.
read_settings() {
    local file=${CLUSTERRAS_SCHEDULER_CONFIG:-/etc/clusterras/schedulers.json} text='{}'
    require rasctl
    require jq
    if [[ -e $file || -L $file || -n ${CLUSTERRAS_SCHEDULER_CONFIG-} ]]; then
        text=$(cat -- "$file") || fail "cannot read the settings in $file" 2
    fi
    text=$(jq -rs '
        def need($name; valid; $what): if .[$name] | valid then . else error("\($name) must be \($what)") end;
        def whole($name; $min; $max):
            need($name; type == "number" and . == floor and . >= $min and . <= $max; "a whole number from \($min) to \($max)");
        {drain: false, drain_max_percent: 10, check: [], check_timeout_ms: 20000, max_age_ms: 60000} as $defaults |
        if map(type) == ["object"] then $defaults + .[0] else error("expected one JSON object") end |
        reduce (keys - ($defaults | keys))[] as $name (.; error("unknown setting \($name | tojson); use \($defaults | keys | join(", "))")) |
        need("drain"; type == "boolean"; "true or false") |
        need("check"; type == "array" and all(type == "string") and (.[0] // "/" | startswith("/"));
            "an array of strings: an absolute path and its arguments") |
        whole("drain_max_percent"; 1; 100) | whole("check_timeout_ms"; 1; 600000) | whole("max_age_ms"; 1000; 3600000) |
        @sh "drains=\(.drain) percent=\(.drain_max_percent) check=(\(.check)) check_seconds=\(.check_timeout_ms / 1000)",
        @sh "max_age=\(.max_age_ms / 1000 | floor)"
    ' <<<"${text#$'\xef\xbb\xbf'}" 2>&1) || fail "$file: ${text#jq: error (*): }" 2
    # shellcheck disable=SC2034 # kubernetes reads max_age
    declare -g drains percent check check_seconds max_age
    eval "$text"
}

# for_each FUNCTION LINES: calls it with the words of each line, several at a time. A failure only sets $result.
# The order is random, so that slow nodes cannot use up the time of every run. Never call it in a condition, which disables errexit.
for_each() {
    local lines words first at job jobs=() end=$((SECONDS + batch_seconds))
    [[ -n $2 ]] || return 0
    mapfile -t lines < <(shuf <<<"$2")
    for ((first = 0; first < workers && first < ${#lines[@]}; first++)); do
        {
            for ((at = first; at < ${#lines[@]} && SECONDS < end; at += workers)); do
                read -ra words <<<"${lines[at]}"
                "$1" "${words[@]}" &
                wait $! || result=1
            done
            ((at >= ${#lines[@]})) || log "out of time; leaving some nodes to the next run"
            exit "$result"
        } </dev/null &
        jobs+=($!)
    done
    for job in "${jobs[@]}"; do wait "$job" || result=1; done
}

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
    Condition) run_drain ;;
    '') fail "mark needs CLUSTERRAS_KIND; run it as a handler" 2 ;;
    *) return 0 ;; # The node survives the other kinds, and a power-off can still be vetoed.
    esac
    # The cause is untrusted, and ends up in terminals and in Slurm's accounting database.
    cause="$kind${cause:+: ${cause:0:200}}${CLUSTERRAS_SIGNATURE:+ (signature $CLUSTERRAS_SIGNATURE)}"
    [[ ${CLUSTERRAS_DUMPING-} != 1 ]] || cause+=" (writing a dump)"
    cause=${cause//[^[:print:]]/?}
    mark "$node" "$incident" "${cause//[\"\'\\|]/ }"
}

# read_cluster [NODE]: sets $cluster to {index, nodes: {NODE: {...}}}. Incident numbers are log indexes too.
# Without a master there are no nodes, so nothing changes. The nodes are read last, from the same server, so they are at least as new.
read_cluster() {
    if [[ $# == 0 || -z $server ]]; then
        status=$(rasctl status --json)
        server=$(jq -r 'select(.agents or .feature_level >= 7) | .node' <<<"$status")
    fi
    cluster=$({ echo "$status" && if [[ -n $server ]]; then rasctl nodes "$@" --limit 100000 --json --node "$server"; fi; } |
        jq -cs --argjson drains "$drains" '
        def plain: .[:200] | explode | map(if . < 32 or . > 126 then 63 elif . == 34 or . == 39 or . == 92 or . == 124 then 32 else . end) |
            implode | split(" ") - [""] | join(" ");
        def fault: [.conditions[]? | select(.type == "quarantine" or $drains and .severity == "critical")] |
            if . == [] then null else {order: (map(.incident) | min)} + (max_by([.type == "quarantine", .incident]) |
                {id: .incident, text: ("\([.type, .subject] - [null, ""] | join(" ")): \(.reason // "")" | plain)}) end;
        {index: .[0].commit_index, nodes: ([select(.[0].master and (length == 1 or .[1].age_ms)) | (.[1].nodes // .[0].members)[] |
            (.state // .health) as $state | {(.name): {open_incident, quarantined, boot: .life.boot, fault: fault,
                running: (.open_incident == null and ($state == "up" or $state == "degraded"))}}] | add // {})}')
}

# Reads $marks and $cluster, and prints what to do: "drain ...", "release ..." and "capped ...".
# Runs on several servers share no lock. They keep to the cap because all fill it in the order of the log.
make_plan() {
    local known='' off
    [[ $drains != true || $cluster != *'"fault":{'* ]] || known=$(list_nodes)
    off=$(list_powered_down)
    printf '%s\n\f' "$cluster" "$marks" "$known" "$off" | jq -Rrs --argjson percent "$percent" '
        def rows: split("\n")[] | select(. != "") | split(" ");
        split("\f") as [$cluster, $marks, $known, $off] | ($cluster | fromjson) as {index: $index, nodes: $nodes} |
        ([$off | rows | {(.[0]): true}] | add) as $off |
        [$known | rows | select($nodes[.[0]])] as $known |
        [$marks | rows | select($nodes[.[0]]) | (.[2] | split(":")) as [$type, $id] | $nodes[.[0]] +
            {node: .[0], name: .[1], mark: .[2], text: (.[3:] | join(" ")), drained: ($type == "condition"),
             current: (($id | tonumber) <= $index), off: ($off[.[1]] // false)} | .kept = (.drained or .quarantined)] as $marked |
        ($marked | map({(.node): true}) | add) as $has_mark |
        [$known[] | select(.[2] == "free" and $nodes[.[0]].fault and ($has_mark[.[0]] | not)) |
            $nodes[.[0]] + {node: .[0], name: .[1], mark: "none", current: true}] as $unmarked |
        ([1, ($known | length * $percent / 100 | floor)] | max) as $cap |
        ($marked | map(select(.kept))) as $kept |
        ([0, $cap - ($kept | length)] | max) as $room |
        ($marked + $unmarked | map(select(.fault and .fault.order <= $index and (.kept | not))) | sort_by([.fault.order, .node])) as $queue |

        (($kept + $queue[:$room])[] | select(.fault and .current and (.running or .mark == "none")) |
            select(.drained and (.fault.text as $text | .text | startswith($text)) | not) |
            "drain \(.node) \(.name) \(.mark) \(.fault.id) \(.fault.text)"),
        (($marked[] | select(.fault | not)), ($queue[$room:][] | select(.mark != "none")) | select(.running and .current or .off) |
            "release \(.node) \(.name) \(.mark) \(.off) \(.boot)/\(.running)/\(.fault.id)"),
        ($queue[$room:] | select(. != []) |
            "capped \(length) unhealthy nodes stay in service (next: \(.[0].node)): drain_max_percent allows \($cap) of \($known | length)")'
}

planned() { sed -n "s/^$1 //p" <<<"$plan"; }

# The marks are read first, so that none is judged by an older state of the cluster.
read_state() {
    marks=$(list_marks)
    [[ -n $marks || $drains == true ]] || exit "$result"
    read_cluster
    await_heartbeat
    plan=$(make_plan)
}

drain_node() { drain "${@:1:4}" "${*:5}"; }

drain_nodes() {
    local capped
    capped=$(planned capped)
    [[ -z $capped ]] || log "$capped"
    for_each drain_node "$(planned drain)"
}

# A run for an event does slow work only for that event's nodes. The timer does it for all.
is_concerned() { [[ -z ${CLUSTERRAS_VICTIM-} || " $CLUSTERRAS_VICTIM ${CLUSTERRAS_NODES-} " == *" $1 "* ]]; }

# passes_check NODE NAME IS-OFF
passes_check() (
    CLUSTERRAS_NODE=$1 CLUSTERRAS_POWERED_DOWN=0
    [[ $3 == false ]] || CLUSTERRAS_POWERED_DOWN=1
    export CLUSTERRAS_NODE CLUSTERRAS_POWERED_DOWN
    timeout --kill-after=2 "$check_seconds" "${check[@]}" "$2" >&2 && exit
    code=$?
    case $code in
    124 | 137) log "$2 stays out of service: the check did not end within $check_seconds s" ;;
    *) log "$2 stays out of service: the check exited with $code" ;;
    esac
    exit 1
)

# release_node NODE NAME MARK IS-OFF BOOT/RUNNING/FAULT
release_node() {
    local state
    if ((${#check[@]})); then
        is_concerned "$1" && passes_check "$1" "$2" "$4" || return 0
    fi
    # It may have failed or been quarantined since the plan was made. A check holds only for the boot that it saw.
    read_cluster "$1"
    state=$(jq -r --arg node "$1" '.nodes[$node] | "\(.boot)/\(.running)/\(.fault.id)"' <<<"$cluster")
    if [[ $state == "$5" || ${#check[@]} == 0 && ${state#*/} == "${5#*/}" ]]; then unmark "$2" "$3"; fi
}

# An incident can close just before the node's first heartbeat arrives.
await_heartbeat() {
    [[ -n ${CLUSTERRAS_VICTIM-} && ${CLUSTERRAS_MOMENT-} != opened && ${CLUSTERRAS_KIND-} != condition && ${CLUSTERRAS_INCIDENT-} != 0 ]] || return 0
    for _ in 1 2 3 4; do
        jq -e '.nodes[env.CLUSTERRAS_VICTIM].running | not' <<<"$cluster" >/dev/null || return 0
        sleep 0.5
        read_cluster
    done
}

run_drain() {
    read_settings
    read_state
    drain_nodes
    exit "$result"
}

# Goes by the cluster's state, not by the event that started it: it is safe at any time, and makes up for missed runs.
run_release() {
    local evictions
    [[ ${CLUSTERRAS_DRILL-} != 1 ]] || return 0
    [[ ${CLUSTERRAS_KIND-}/${CLUSTERRAS_MOMENT-} != condition/opened ]] || run_drain
    [[ ${CLUSTERRAS_MOMENT-} != opened || ${CLUSTERRAS_UPDATE-} == escalated ]] || return 0
    read_settings
    read_state
    # Alongside, because neither a slow check nor a slow BMC may delay the other.
    { review_evictions; exit "$result"; } &
    evictions=$!
    drain_nodes
    for_each release_node "$(planned release)"
    wait "$evictions" || result=1
    # Releases make room below the cap.
    [[ -z $(planned capped) || -z $(planned release) ]] || run_drain
    return "$result"
}
