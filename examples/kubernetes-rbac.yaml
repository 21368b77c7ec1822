# What the controller needs. The kubeconfig must authenticate as the user "clusterras".
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: clusterras }
rules:
  - { apiGroups: [""], resources: [nodes], verbs: [get, list, watch, patch] }
  # For Node conditions, and to declare a dead node not ready at once.
  - { apiGroups: [""], resources: [nodes/status], verbs: [get, patch] }
  # For the Events of crashes.
  - { apiGroups: [""], resources: [events], verbs: [create] }
  # To record the pods that a failed node had.
  - { apiGroups: [""], resources: [pods], verbs: [list] }
  # To end the pods of a dead node at once. Remove these two unless you set "evict".
  - { apiGroups: [""], resources: [pods], verbs: [delete] }
  - { apiGroups: [""], resources: [pods/status], verbs: [get, patch] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: clusterras }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: clusterras }
subjects:
  - { apiGroup: rbac.authorization.k8s.io, kind: User, name: clusterras }
