# shellcheck shell=bash disable=SC2016,SC2154 # shares variables with suite.sh
# The cap in a storm. The scheduler is real; the nodes are synthetic, and a stand-in for rasctl lists them.
synthetic=2000
set_up
settings '{drain: true, drain_max_percent: 2}'

# At log index N, the last N nodes have a condition, except the last CLEARED.
mkdir stand-in
cat >stand-in/rasctl <<'END'
#!/bin/bash
[[ $1 != status ]] || exec echo "{\"node\": \"n1\", \"master\": ${MASTER:-\"n1\"}, \"feature_level\": 7, \"commit_index\": $INDEX}"
jq -cn --arg only "$2" --argjson at "$INDEX" --argjson cleared "${CLEARED:-0}" --argjson count "$COUNT" '{age_ms: 0, nodes: [
    (($only[2:] | tonumber?) // range(1; $count + 1)) | {name: "cn\(.)", state: "up", conditions: [$count + 1 - . |
        select(. <= $at and . > $cleared) | {type: "filesystem", severity: "critical", reason: "synthetic", incident: .}]}]}'
END
chmod +x stand-in/rasctl
export PATH=$PWD/stand-in:$PATH COUNT=$synthetic INDEX=500
drained_are() { equal "$(list_drained | sort | xargs)" "$(seq -f cn%g "$1" "$2" | xargs)"; }

runs=()
for index in 10 100 500; do
    INDEX=$index kind=Condition mark cn2000 1 2>>mark.log &
    runs+=($!)
done
for run in "${runs[@]}"; do wait "$run"; done
# On a slow machine, a run leaves some nodes to the next.
release
drained_are 1961 2000
passed "500 of 2,000 nodes get a condition, and concurrent runs drain only the first 40"

TIMEFORMAT="     a run with nothing to change: %1R s, %1U s of user CPU"
time release
grep -q '460 unhealthy nodes stay in service' release.log
MASTER=null CLEARED=500 release
INDEX=0 release
drained_are 1961 2000
passed "a server that lags or has no master releases none"

CLEARED=5 release
drained_are 1956 1995
passed "when five recover, the next five take their place"
