# shellcheck shell=bash disable=SC2016,SC2034,SC2154 # shares variables with suite.sh
# The evict setting, with Kubernetes' own controllers and scheduler at their default timing. Kubelets and kernels are stand-ins.
base_settings='{evict: true, mark: ["panic", "silent"], interval_ms: 2000}'
settings '{}'
rasd_options=(--sources kdump "--sol-consoles=$PWD/sol.conf")
# shellcheck source=tests/schedulers/crashes.sh
. "$here/crashes.sh"

start_bmc() {
    echo 'CONSOLE name="n3" dev="ipmi:127.0.0.1:9623" ipmiopts="U:ops,P:secret,C:3"' >sol.conf
    printf '%s\n' 'mc_setbmc 0x20' 'mc_add 0x20 0 no-device-sdrs 1 1 1 0x9f 1 1' 'sel_enable 0x20 1000 0x0a' 'mc_enable 0x20' >bmc.emu
    printf '%s\n' 'name "bmc"' 'set_working_mc 0x20' 'startlan 1' 'addr 127.0.0.1 9623' 'priv_limit admin' 'allowed_auths_admin md5' \
        'guid 0123456789abcdef0123456789abcdef' endlan 'chassis_control "./chassis"' 'user 2 true "ops" "secret" admin 10 md5' >lan.conf
    install /dev/stdin chassis <<<$'#!/bin/sh\necho "power:$(cat power)"'
    echo 1 >power
    spawn bmc ipmi_sim -c lan.conf -f bmc.emu -s . -n
}

set_up
start_bmc
start_cluster
admit_agents
join_agent
kube delete node n1 host.example >>kubectl.log
for node in n2 n3 other1; do start_kubelet "$node"; done
start_controllers pod-garbage-collector

for node in n3 other1; do
    start_pod "db-$node" "$node"
    panicked=$SECONDS
    signed_panic "$node"
    (exec -a fence_clusterras rasctl --topology cluster/n1/topology.json --plug "$node") >>report.log
    proven=$SECONDS
    eventually pod_is "db-$node" n2
    echo "     panic to proven death: $((proven - panicked)) s; proven death to replacement pod: $((SECONDS - proven)) s (aim: 30 s)"
    await_mark "$node"
    eventually taint_is "$node" "clusterras-$incident"
    # The kubelet starts last, so that it is the rejoin that removes the taint.
    settings '{check: ["/bin/false"]}'
    restart "$node"
    eventually taint_is "$node" ''
    start_kubelet "$node"
    settings '{}'
    next_pass
    eventually is_free "$node"
    passed "a signed panic of $node replaces its StatefulSet pod; the taint goes on its return, even if its check fails"
done

kube taint node n3 node.kubernetes.io/out-of-service=nodeshutdown:NoExecute >>kubectl.log
signed_panic n3
await_mark n3
restart n3
start_kubelet n3
next_pass
taint_is n3 nodeshutdown
kube taint node n3 node.kubernetes.io/out-of-service- >>kubectl.log
eventually is_free n3
passed "someone else's out-of-service taint stays"

start_pod queue n3
hang n3
await_mark n3
next_pass
eventually pod_is queue 'n3 terminating'
eventually grep -q 'node/n3 is not known to be dead: it has sent no signed' n[12].log
taint_is n3 ''
passed "silence alone does not set the taint"

kube patch clusterrole clusterras --type=json --patch '[{"op": "remove", "path": "/rules/1"}]' >>kubectl.log
# These nodes have no SMBIOS UUID of their own and no serial console.
admin power vouch n3 bmc >>report.log
echo 0 >power
next_pass
eventually taint_is n3 "clusterras-$incident"
eventually pod_is queue n2
passed "a power-off that the BMC confirms does, also with a role that cannot patch nodes/status"

echo 1 >power
cat /proc/sys/kernel/random/uuid >cluster/n3/boot-id
start_kubelet n3
next_pass
taint_is n3 ''
passed "the taint goes when the kubelet reports a new boot, before rasd runs"
