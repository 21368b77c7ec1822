# What the kubernetes handler needs. Its kubeconfig must authenticate as the user "clusterras".
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: clusterras }
rules:
  - { apiGroups: [""], resources: [nodes], verbs: [get, list, patch] }
  # Only for mark --evict, and optional: lets it declare a dead node not ready at once.
  - { apiGroups: [""], resources: [nodes/status], verbs: [get, patch] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: clusterras }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: clusterras }
subjects:
  - { apiGroup: rbac.authorization.k8s.io, kind: User, name: clusterras }
