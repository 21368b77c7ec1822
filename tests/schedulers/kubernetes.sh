# shellcheck shell=bash
# kube-apiserver with RBAC. Its nodes are API objects without a kubelet. Sourced by suite.sh.
incident= # set by panic, in suite.sh
history= # set in failures.sh
export KUBECONFIG=$PWD/clusterras.kubeconfig
api_address=${api_address:-127.0.0.1}

kube() { kubectl --kubeconfig=admin.kubeconfig "$@"; }

set_up() {
    local user token
    openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=test -addext "subjectAltName=IP:$api_address" \
        -keyout server.key -out server.crt 2>openssl.log
    for user in admin,system:masters clusterras,handlers nobody,none; do
        token=$(openssl rand -hex 16)
        echo "$token,${user%,*},$user" >>tokens.csv
        jq -n --arg token "$token" --arg server "https://$api_address:6443" '{apiVersion: "v1", kind: "Config", "current-context": "test",
            clusters: [{name: "test", cluster: {server: $server, "certificate-authority": "server.crt"}}],
            users: [{name: "test", user: {token: $token}}],
            contexts: [{name: "test", context: {cluster: "test", user: "test"}}]}' >"${user%,*}.kubeconfig"
    done
    spawn etcd etcd --data-dir=etcd --{listen,advertise}-client-urls=http://127.0.0.1:2379 --listen-peer-urls=http://127.0.0.1:2380
    kube-apiserver --version
    start_server
    kube create --validate=false -f "$(dirname "${BASH_SOURCE[0]}")/../../examples/kubernetes-rbac.yaml" >>kubectl.log
    jq -n --argjson count "${synthetic:-0}" '("n1", "n2", "n3", "other1", "host.example", "cn\(range($count) + 1)") |
        {apiVersion: "v1", kind: "Node", metadata: {name: .}, spec: {taints: [{key: "site", effect: "NoSchedule"}]}}' |
        kube create --validate=false -f - >>kubectl.log
}

start_server() {
    spawn apiserver kube-apiserver --etcd-servers=http://127.0.0.1:2379 --{bind,advertise}-address="$api_address" \
        --endpoint-reconciler-type=none --service-cluster-ip-range=10.0.0.0/24 --cert-dir=. \
        --tls-cert-file=server.crt --tls-private-key-file=server.key --client-ca-file=server.crt --token-auth-file=tokens.csv --authorization-mode=RBAC \
        --service-account-{,signing-}key-file=server.key --service-account-issuer=test \
        --disable-admission-plugins=TaintNodesByCondition
    eventually kube get --raw /readyz
}

stop_server() { stop apiserver; }

state() {
    kube get node "$1" -o json | jq -r '[.spec.unschedulable // false, (.spec.taints[] | "\(.key)=\(.value // ""):\(.effect)"),
        (.metadata | .labels["clusterras/failed"] // empty, (.annotations // {} | del(.["clusterras/cluster"])[]))] | map(tostring) | join("|")'
}

snapshot() { kube get node "$1" -o json; }
is_free() { equal "$(state "$1")" 'false|site=:NoSchedule'; }
is_marked() { equal "$(state "$1")" "false|site=:NoSchedule|clusterras/failed=$2:NoSchedule|${4:-$1}|$3|$2"; }
hold() { kube drain "$1" >>kubectl.log; }
is_held() { equal "$(state "$1")" 'true|site=:NoSchedule'; }
unhold() { kube uncordon "$1" >>kubectl.log; }
# shellcheck disable=SC2053 # a pattern
is_drained() { [[ $(state "$1") == 'false|site=:NoSchedule|clusterras/drained='[1-9]*':NoSchedule|'$2'|'[1-9]* ]] || equal "$(state "$1")" "drained for $2"; }
work_continues() { [[ $(state n3) != *NoExecute* ]]; }
before_panic() { :; }
after_panic() { :; }
after_rejoin() { :; }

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

# start_controllers [NAME]: and one more. Without the pod garbage collector, only ClusterRas can end the pods of a dead node.
# shellcheck disable=SC2120 # optional
start_controllers() {
    spawn controllers kube-controller-manager --kubeconfig=admin.kubeconfig --leader-elect=false --secure-port=0 \
        --controllers={node-lifecycle,taint-eviction,statefulset,job,serviceaccount}-controller ${1:+"--controllers=$1-controller"}
    spawn kube-scheduler kube-scheduler --kubeconfig=admin.kubeconfig --leader-elect=false --secure-port=0
}

history_of() { kube get node "$1" -o json | jq -er '.metadata.annotations["clusterras/cluster"]'; }

# plant NODE INCIDENT [OUR-NAME]: the mark for a panic, as this cluster writes it.
plant() {
    kube patch node "$1" --field-manager=clusterras --type=merge --patch "$(jq -n --arg id "$2" --arg node "${3:-$1}" --arg cluster "$history" '{
        spec: {taints: [{key: "site", effect: "NoSchedule"}, {key: "clusterras/failed", value: $id, effect: "NoSchedule"}]},
        metadata: {labels: {"clusterras/failed": $node}, annotations: {"clusterras/incident": $id, "clusterras/cause": "panic", "clusterras/cluster": $cluster}}}')" >>kubectl.log
}

further_steps() {
    kube label node host.example clusterras/node=n3 >>kubectl.log
    settings '{cordon: true, check: ["/bin/false"]}'
    next_pass
    plant host.example "$incident" n3
    panic again
    equal "$(state host.example)" "true|site=:NoSchedule|clusterras/failed=$incident:NoSchedule|n3|panic: again|$incident"
    is_free n3
    settings '{}'
    boot n3
    eventually is_free host.example
    kube label node host.example clusterras/node- >>kubectl.log
    all_up
    passed "a node is found by its label, a second incident replaces the mark, and the cordon setting also cordons"

    # Only a mark with the number of one of the node's incidents is released.
    admin drill panic n2 --window-ms 35000 >>report.log
    incident=$(newest n2)
    admin events close "$incident" >>report.log
    kube patch node n2 --field-manager=clusterras --type=merge --patch '{"spec": {"unschedulable": true, "taints": [{"key": "site", "effect": "NoSchedule"}]},
        "metadata": {"labels": {"clusterras/drained": "n2", "clusterras/failed": null},
            "annotations": {"clusterras/incident": null, "clusterras/condition": "'"$incident"'", "clusterras/cause": "oops: x"}}}' >>kubectl.log
    eventually is_free n2
    passed "a mark that has our cordon but no taint is removed"

    mv clusterras.kubeconfig moved.kubeconfig
    eventually shows 'any(.problems[]; contains("put a kubeconfig there"))' scheduler status
    cp nobody.kubeconfig clusterras.kubeconfig
    eventually shows 'any(.problems[]; contains("Forbidden"))' scheduler status
    passed "a missing kubeconfig and missing permissions are shown"
}
