# shellcheck shell=bash disable=SC2034,SC2154 # shares variables with suite.sh
# Stand-ins for a kernel that hangs or panics.
declare -A addresses=([n3]=127.0.0.13 [other1]=127.0.0.14)

hang() {
    eventually test -s "cluster/$1/data/crash-notify.conf"
    [[ $scheduler == slurm ]] || stop "kubelet-$1"
    kill -STOP "${pids[$1]}"
    nft -f - <<<"table inet cut { chain in { type filter hook input priority 0; ip daddr ${addresses[$1]} drop; }; }"
}

await_mark() {
    eventually shows '.nodes[0].open_incident != null' nodes "$1"
    incident=$(newest "$1")
    handled
}

# signed_panic NODE [CGROUP]: with a cgroup it also sends a log, in which a task of that cgroup was running.
signed_panic() {
    hang "$1"
    python3 "$here/../support/signed-panic.py" "cluster/$1/data/crash-notify.conf" "${@:2}"
}

restart() {
    stop "$1"
    nft delete table inet cut
    rm "cluster/$1/data/crash-notify.conf"
    if [[ $1 == other1 ]]; then join_agent; else boot "$1"; fi
    all_up
}
