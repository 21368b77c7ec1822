# shellcheck shell=bash disable=SC2016,SC2034,SC2154 # shares variables with suite.sh
# mark --evict, with Kubernetes' own controllers and scheduler at their default timing. Kubelets and kernels are stand-ins.
[[ -n ${controller-} ]] || manual_filter='.[0].handlers[0].command += ["--evict"]'
rasd_options=(--sources kdump "--sol-consoles=$PWD/sol.conf")
declare -A addresses=([n3]=127.0.0.13 [other1]=127.0.0.14)

report_ready() {
    kube patch node "$1" --subresource=status --patch "$(jq -n --rawfile boot "cluster/$1/boot-id" '{status: {nodeInfo: {bootID: $boot},
        allocatable: {pods: "10"}, conditions: [{type: "Ready", status: "True", lastHeartbeatTime: (now | todate)}]}}')" >>kubectl.log
}

# It also ends its terminating pods: Kubernetes evicts by name, and so at times evicts the replacement too.
kubelet() {
    while sleep 10; do
        report_ready "$1" || continue
        kube get pods --field-selector "spec.nodeName=$1" -o jsonpath='{.items[?(@.metadata.deletionTimestamp)].metadata.name}' |
            xargs -r kubectl --kubeconfig=admin.kubeconfig delete pod --force --wait=false || continue
    done
}

start_kubelet() { report_ready "$1" && spawn "kubelet-$1" kubelet "$1"; }
pod_is() { equal "$(kube get pod "$1-0" -o json | jq -r '.spec.nodeName + if .metadata.deletionTimestamp then " terminating" else "" end')" "$2"; }
taint_is() { equal "$(kube get node "$1" -o jsonpath='{.spec.taints[?(@.key=="node.kubernetes.io/out-of-service")].value}')" "$2"; }

# start_pod NAME NODE: a StatefulSet whose pod starts on NODE, and can otherwise run only on n2.
start_pod() {
    kube cordon n2 >>kubectl.log
    jq -n --arg name "$1" --arg node "$2" '{apiVersion: "apps/v1", kind: "StatefulSet", metadata: {name: $name}, spec: {
        selector: {matchLabels: {app: $name}}, template: {metadata: {labels: {app: $name}}, spec: {
            containers: [{name: "app", image: "none"}], tolerations: [{key: "site", operator: "Exists"}],
            affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms:
                [{matchFields: [{key: "metadata.name", operator: "In", values: [$node]}]} | ., (.matchFields[0].values = ["n2"])]}}}}}}}' |
        kube create --validate=false -f - >>kubectl.log
    eventually pod_is "$1" "$2"
    kube uncordon n2 >>kubectl.log
}

hang() {
    eventually test -s "cluster/$1/data/crash-notify.conf"
    stop "kubelet-$1"
    kill -STOP "${pids[$1]}"
    nft -f - <<<"table inet cut { chain in { type filter hook input priority 0; ip daddr ${addresses[$1]} drop; }; }"
}

await_handler() {
    eventually shows '.nodes[0].open_incident != null' nodes "$1"
    incident=$(newest "$1")
    handled
}

signed_panic() {
    hang "$1"
    python3 "$here/../support/signed-panic.py" "cluster/$1/data/crash-notify.conf"
}

restart() {
    stop "$1"
    nft delete table inet cut
    rm "cluster/$1/data/crash-notify.conf"
    if [[ $1 == other1 ]]; then join_agent; else boot "$1"; fi
    all_up
}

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
spawn controllers kube-controller-manager --kubeconfig=admin.kubeconfig --leader-elect=false --secure-port=0 \
    --controllers={node-lifecycle,taint-eviction,pod-garbage-collector,statefulset,serviceaccount}-controller
spawn kube-scheduler kube-scheduler --kubeconfig=admin.kubeconfig --leader-elect=false --secure-port=0

for node in n3 other1; do
    start_pod "db-$node" "$node"
    panicked=$SECONDS
    signed_panic "$node"
    (exec -a fence_clusterras rasctl --topology cluster/n1/topology.json --plug "$node") >>report.log
    proven=$SECONDS
    eventually pod_is "db-$node" n2
    echo "     panic to proven death: $((proven - panicked)) s; proven death to replacement pod: $((SECONDS - proven)) s (aim: 30 s)"
    await_handler "$node"
    eventually taint_is "$node" "clusterras-$incident"
    # The kubelet starts last, so that it is the rejoin that removes the taint.
    settings '{check: ["/bin/false"]}'
    restart "$node"
    eventually taint_is "$node" ''
    start_kubelet "$node"
    settings '{}'
    release
    eventually is_free "$node"
    passed "a signed panic of $node replaces its StatefulSet pod; the taint goes on its return, even if its check fails"
done

kube taint node n3 node.kubernetes.io/out-of-service=nodeshutdown:NoExecute >>kubectl.log
signed_panic n3
await_handler n3
restart n3
start_kubelet n3
release
taint_is n3 nodeshutdown
kube taint node n3 node.kubernetes.io/out-of-service- >>kubectl.log
eventually is_free n3
passed "someone else's out-of-service taint stays"

start_pod queue n3
hang n3
await_handler n3
release
eventually pod_is queue 'n3 terminating'
eventually grep -q 'node/n3 is not known to be dead: it has sent no signed' release.log n[12].log
taint_is n3 ''
passed "silence alone does not set the taint"

kube patch clusterrole clusterras --type=json --patch '[{"op": "remove", "path": "/rules/1"}]' >>kubectl.log
# These nodes have no SMBIOS UUID of their own and no serial console.
admin power vouch n3 bmc >>report.log
echo 0 >power
release
eventually taint_is n3 "clusterras-$incident"
eventually pod_is queue n2
passed "a power-off that the BMC confirms does, also with a role that cannot patch nodes/status"

echo 1 >power
cat /proc/sys/kernel/random/uuid >cluster/n3/boot-id
start_kubelet n3
release
taint_is n3 ''
passed "the taint goes when the kubelet reports a new boot, before rasd runs"
