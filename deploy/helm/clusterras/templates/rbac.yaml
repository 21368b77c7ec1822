{{- $hasPods := include "clusterras.podServers" . | fromJsonArray }}
{{- if and .Values.controller.enabled (or $hasPods .Values.controller.user) }}
{{- $server := dict "root" . "role" "server" }}
{{- $name := printf "%s-%s" .Release.Name .Release.Namespace }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}
  labels:
    {{- include "clusterras.labels" $server | nindent 4 }}
rules:
  # Servers of release 0.5.0 get a status before they patch it.
  - {apiGroups: [""], resources: [nodes], verbs: [get, list, watch, patch]}
  - {apiGroups: [""], resources: [nodes/status], verbs: [get, patch]}
  - {apiGroups: [""], resources: [events], verbs: [create]}
  - {apiGroups: [""], resources: [pods], verbs: [list]}
  {{- if .Values.controller.settings.evict }}
  - {apiGroups: [""], resources: [pods], verbs: [delete]}
  - {apiGroups: [""], resources: [pods/status], verbs: [get, patch]}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $name }}
  labels:
    {{- include "clusterras.labels" $server | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $name }}}
subjects:
  {{- if $hasPods }}
  - {kind: ServiceAccount, name: {{ .Release.Name }}-server, namespace: {{ quote .Release.Namespace }}}
  {{- end }}
  {{- with .Values.controller.user }}
  - {apiGroup: rbac.authorization.k8s.io, kind: User, name: {{ quote . }}}
  {{- end }}
{{- if $hasPods }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "clusterras.metadata" $server | nindent 2 }}
{{- end }}
{{- end }}
