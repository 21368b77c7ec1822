{{- /* After the delete, when the controller has lost its role and cannot put a taint back. */}}
{{- if or (include "clusterras.podServers" . | fromJsonArray) .Values.controller.user }}
{{- $cleanup := dict "root" . "role" "cleanup" }}
{{- $name := printf "%s-%s-cleanup" .Release.Name .Release.Namespace }}
{{- $hook := dict "helm.sh/hook" "post-delete" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "clusterras.metadata" $cleanup | nindent 2 }}
  annotations: {{ toJson $hook }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}
  labels:
    {{- include "clusterras.labels" $cleanup | nindent 4 }}
  annotations: {{ toJson $hook }}
rules:
  - {apiGroups: [""], resources: [nodes], verbs: [get, list, patch]}
  - {apiGroups: [""], resources: [nodes/status], verbs: [get, patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $name }}
  labels:
    {{- include "clusterras.labels" $cleanup | nindent 4 }}
  annotations: {{ merge (dict "helm.sh/hook-weight" "1") $hook | toJson }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ .Release.Name }}-cleanup, namespace: {{ quote .Release.Namespace }}}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "clusterras.metadata" $cleanup | nindent 2 }}
  annotations: {{ merge (dict "helm.sh/hook-weight" "2") $hook | toJson }}
spec:
  backoffLimit: 3
  template:
    metadata:
      labels:
        {{- include "clusterras.labels" $cleanup | nindent 8 }}
    spec:
      serviceAccountName: {{ .Release.Name }}-cleanup
      restartPolicy: Never
      hostNetwork: true
      enableServiceLinks: false
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets: {{ toJson . }}
      {{- end }}
      nodeSelector: {kubernetes.io/os: linux}
      # Not every taint, or it could be sent to a node that is down.
      tolerations:
        - {key: clusterras/failed, operator: Exists}
        - {key: clusterras/drained, operator: Exists}
        - {key: node-role.kubernetes.io/control-plane, operator: Exists}
        - {key: node.kubernetes.io/unschedulable, operator: Exists}
      affinity:
        nodeAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              preference:
                matchExpressions:
                  - {key: clusterras/failed, operator: DoesNotExist}
                  - {key: clusterras/drained, operator: DoesNotExist}
      securityContext:
        runAsUser: 65534
        runAsGroup: 65534
        runAsNonRoot: true
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: clean
          {{- include "clusterras.image" . | nindent 10 }}
          command: [rasctl, scheduler, clean, kubernetes]
          env:
            {{- include "clusterras.controllerEnv" . | nindent 12 }}
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: tmp, emptyDir: {}}
{{- end }}
