# shellcheck shell=bash disable=SC2016
# Three rasd with TLS, corosync and pacemaker-fenced. Level 1 is our agent; level 2 stands in for a power switch and only keeps a log.
set -Eeuo pipefail
(($$ == 1)) || { echo "start this with ./x e2e pacemaker, which gives it private namespaces" >&2 && exit 2; }
declare -A pids
trap 'echo "${BASH_SOURCE[0]##*/}:$LINENO: $BASH_COMMAND failed" >&2' ERR
trap 'exit 130' TERM
# The caller holds standard input open for as long as it lives.
{ cat && kill $$; } <&0 &
exec </dev/null
ip link set lo up
hostname n1

passed() { echo "ok   $1" | tee -a "$HOME/passed"; }
spawn() { "${@:2}" >>"$1.log" 2>&1 & pids[$1]=$!; }
stop() { kill -KILL "${pids[$1]}" && { wait "${pids[$1]}" || true; } 2>/dev/null; }
equal() { [[ $1 == "$2" ]] || { echo "line ${BASH_LINENO[0]}: expected '$2', got '$1'" >&2 && return 1; }; }
shows() { equal "$(rasctl --credentials cluster/admin status --node n1 --json | jq "$1")" true; }
all_up() { eventually shows 'all(.members[]; .health == "up" and .life != null and .open_incident == null)'; }

eventually() {
    local deadline=$((SECONDS + 90))
    until "$@" >last.log 2>&1; do
        ((SECONDS < deadline)) || { echo "line ${BASH_LINENO[0]}: timed out: $*: $(<last.log)" >&2 && return 1; }
        sleep 0.3
    done
}

boot() {
    cat /proc/sys/kernel/random/uuid >"cluster/$1/boot-id"
    rm -f "data/$1/crash-notify.conf"
    spawn "$1" rasd --config "cluster/$1/rasd.json" --boot-id-file "cluster/$1/boot-id" --data "$PWD/data/$1" --sources kdump
}

# Stands in for n3's kernel module: stops its rasd and sends the report of docs/internals/kernel-module.md.
panic() {
    eventually test -s data/n3/crash-notify.conf
    kill -STOP "${pids[n3]}"
    python3 "$(dirname "${BASH_SOURCE[0]}")/../support/signed-panic.py" data/n3/crash-notify.conf
}

# device OPTION...: registers our agent anew, with the manual's options and these.
device() {
    local options=() option
    for option in pcmk_reboot_action=off "topology=$PWD/cluster/n1/topology.json" "$@"; do options+=(--option "$option"); done
    stonith_admin --deregister ras >>admin.log 2>&1 || true
    stonith_admin --register ras --agent fence_clusterras "${options[@]}"
}

# fence ACTION NODE: prints how often our agent was asked, and how often the power switch was.
fence() {
    : >ras.calls
    : >power.calls
    stonith_admin "--$1" "$2" --timeout 120 >>admin.log 2>&1
    echo "ras $(wc -l <ras.calls), power $(wc -l <power.calls)"
}

# Pacemaker looks for agents only in /usr/sbin. All these mounts are private.
mkdir sbin
cat >sbin/fence_clusterras <<END
#!/bin/bash
request=\$(cat)
! grep -qx 'action=off' <<<"\$request" || echo off >>"$PWD/ras.calls"
exec -a fence_clusterras "$HOME/bin/rasctl" <<<"\$request"
END
cat >sbin/fence_switch <<END
#!/bin/sh
case \$(sed -n 's/^action=//p') in
metadata) echo '<resource-agent name="fence_switch"><parameters/><actions><action name="off"/><action name="reboot"/></actions></resource-agent>' ;;
off | reboot) echo off >>"$PWD/power.calls" ;;
esac
END
chmod +x sbin/*
mount -t overlay overlay -o "lowerdir=$PWD/sbin:/usr/sbin" /usr/sbin
for directory in /run /dev/shm /var/lib/corosync /var/lib/pacemaker /var/log; do mount -t tmpfs tmpfs "$directory"; done

cat >corosync.conf <<END
totem {
  version: 2
  cluster_name: lab
  transport: udpu
  token: 10000
}
system {
  sched_rr: no
  move_to_root_cgroup: no
}
resources {
  watchdog_device: off
}
logging {
  to_stderr: yes
  to_syslog: no
}
quorum {
  provider: corosync_votequorum
}
nodelist {
  node {
    name: n1
    nodeid: 1
    ring0_addr: 127.0.0.1
  }
}
END
spawn corosync corosync -f -c corosync.conf
jq -n '{version: 1, cluster: "lab", timing: {profile: "calm"},
    nodes: [range(1; 4) | {name: "n\(.)", addresses: ["127.0.0.1\(.)"]}]}' >topology.json
rasctl init --topology topology.json >init.log
for node in n1 n2 n3; do boot "$node"; done
eventually corosync-quorumtool -s
# As Pacemaker's own regression tests run it: with corosync, but without the daemons that manage resources.
spawn fenced env PCMK_logfacility=none /usr/lib/pacemaker/pacemaker-fenced --stand-alone-w-cpg --logfile "$PWD/fencer.log"
eventually stonith_admin --list-registered
all_up

stonith_admin --metadata --agent fence_clusterras | grep 'name="max_age"' >/dev/null
stonith_admin --validate --agent fence_clusterras --option "topology=$PWD/cluster/n1/topology.json" >>admin.log
device timeout=3
stonith_admin --query ras >>admin.log
stonith_admin --list-targets ras | tee -a admin.log | grep -w n3 >/dev/null
passed "the fencer reads the metadata, validates, monitors and lists the nodes"

stonith_admin --register power --agent fence_switch --option pcmk_host_list=n3,n3.other.example
for node in n3 n3.other.example; do
    stonith_admin --register-level "$node" --index 1 --device ras
    stonith_admin --register-level "$node" --index 2 --device power
done
equal "$(fence fence n3)" "ras 2, power 1"
passed "for a live node the agent fails twice, and the power switch follows"

device timeout=3 pcmk_off_retries=1 pcmk_reboot_retries=1
kill -STOP "${pids[n3]}"
eventually shows '.members[2].open_incident != null'
equal "$(fence fence n3)" "ras 1, power 1"
equal "$(fence reboot n3)" "ras 1, power 1"
kill -CONT "${pids[n3]}"
all_up
passed "for a hung node it fails, and only once with the manual's retry options"

device timeout=50
panic
equal "$(fence fence n3)" "ras 1, power 0"
equal "$(fence reboot n3)" "ras 1, power 0"
passed "after a signed panic, off and reboot succeed without the power switch"

device timeout=3 pcmk_off_retries=1 pcmk_host_list=n3,n3.other.example
equal "$(fence fence n3.other.example)" "ras 1, power 1"
passed "a node of the same name in another domain goes to the power switch"

stop n3
eventually shows '.members[2].health == "agent_down"'
equal "$(fence fence n3)" "ras 1, power 1"
nft -f - <<<'table inet cut { chain in { type filter hook input priority 0; ip daddr 127.0.0.13 drop; }; }'
eventually shows '.members[2].health == "unheard"'
equal "$(fence fence n3)" "ras 1, power 1"
grep -q 'proof of death is withdrawn' fencer.log
passed "once a new kernel has answered, the power switch is used, also after that kernel is cut off"

nft delete table inet cut
boot n3
all_up
device timeout=50
panic
equal "$(fence fence n3)" "ras 1, power 0"
passed "the next boot's panic is proof again"
