# shellcheck shell=bash disable=SC2016,SC2034,SC2154 # shares variables with suite.sh
# What the controller does only in Kubernetes: names with a domain, Node conditions and Events.
base_settings='{interval_ms: 2000}'
settings '{}'
with_checks
set_up

add_node() {
    jq -n --arg name "$1" '{apiVersion: "v1", kind: "Node", metadata: {name: $name}, spec: {taints: [{key: "site", effect: "NoSchedule"}]}}' |
        kube create --validate=false -f - >>kubectl.log
}

# condition_is TYPE "STATUS REASON"
condition_is() {
    equal "$(kube get node n3.lab.example -o json | jq -r --arg type "$1" '.status.conditions[]? | select(.type == $type) | "\(.status) \(.reason)"')" "$2"
}

described() { kube describe node n3.lab.example >describe.log && grep -q "$1" describe.log; }

equal "$(kubectl auth can-i patch nodes 2>>kubectl.log)" yes
kube delete node n1 n2 n3 >>kubectl.log
start_cluster
eventually has_problem scheduler_knows_no_node
passed "health says that Kubernetes knows none of the nodes"

for name in n{1,2,3}.lab.example n3.other.example; do add_node "$name"; done
eventually has_problem scheduler_knows_no_node false
fault n3 2
eventually is_blocked n3 'matches several nodes'
is_free n3.lab.example
kube label node n3.lab.example clusterras/node=n3 >>kubectl.log
eventually is_drained n3.lab.example 'check disk: broken'
is_free n3.other.example
kube delete node n3.other.example >>kubectl.log
kube label node n3.lab.example clusterras/node- >>kubectl.log
passed "names with a domain match, unless two do; a label then decides"

eventually condition_is ClusterRasCritical 'True Check'
condition_is ClusterRasCheck 'True Critical'
fault n3 1
eventually condition_is ClusterRasCheck 'True Warning'
condition_is ClusterRasCritical 'False Cleared'
eventually is_free n3.lab.example
fault n3 0
eventually condition_is ClusterRasCheck 'False Cleared'
passed "conditions appear as Node conditions, and turn false when they are cleared"

kube patch clusterrole clusterras --type=json --patch '[{"op": "remove", "path": "/rules/2"}]' >>kubectl.log
panic 'Fatal machine check'
is_marked n3.lab.example "$incident" 'panic: Fatal machine check' n3
eventually condition_is ClusterRasFailed 'True Panic'
eventually has_problem scheduler_step_failed
kube apply --validate=false -f "$here/../../examples/kubernetes-rbac.yaml" &>>kubectl.log
eventually described "Warning  *NodeCrashed .*ClusterRas incident $incident: panic: Fatal machine check"
eventually has_problem scheduler_step_failed false
passed "kubectl describe node shows a crash; a missing permission shows in health, and the step is retried"

kube taint node n3.lab.example clusterras/failed- >>kubectl.log
next_pass
[[ $(state n3.lab.example) != *clusterras/failed=* ]]
boot n3
eventually is_free n3.lab.example
passed "a taint that an administrator removes is not set again for the same failure"

fault n3 2
eventually is_drained n3.lab.example 'check disk: broken'
hold n3.lab.example
fault n3 0
eventually is_held n3.lab.example
eventually condition_is ClusterRasFailed 'False Cleared'
admin transfer >>report.log
next_pass
equal "$(kube get events --field-selector reason=NodeCrashed -o name | wc -l)" 1
has_problem scheduler_step_failed false
passed "kubectl drain on top of a mark outlasts it, and a new master repeats no Event"
