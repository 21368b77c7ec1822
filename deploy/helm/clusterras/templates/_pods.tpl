{{/* Takes root and role. */}}
{{- define "clusterras.selector" -}}
app.kubernetes.io/name: clusterras
app.kubernetes.io/instance: {{ quote .root.Release.Name }}
app.kubernetes.io/component: {{ .role }}
{{- end }}

{{- define "clusterras.labels" -}}
{{ include "clusterras.selector" . }}
app.kubernetes.io/managed-by: {{ .root.Release.Service }}
{{- end }}

{{/* The name, namespace and labels of an object. */}}
{{- define "clusterras.metadata" -}}
name: {{ .root.Release.Name }}-{{ .role }}
namespace: {{ quote .root.Release.Namespace }}
labels:
  {{- include "clusterras.labels" . | nindent 2 }}
{{- end }}

{{- define "clusterras.image" -}}
image: {{ quote .Values.image }}
imagePullPolicy: {{ .Values.imagePullPolicy }}
{{- end }}

{{- define "clusterras.controllerEnv" -}}
- {name: HOME, value: /tmp}
{{- with .Values.controller.apiServer }}
- {name: KUBERNETES_SERVICE_HOST, value: {{ regexReplaceAll ":[0-9]+$" . "" | trimAll "[]" | quote }}}
- {name: KUBERNETES_SERVICE_PORT, value: {{ regexFind "[0-9]+$" . | quote }}}
{{- end }}
{{- end }}

{{/* The Secret and the DaemonSet of servers or agents. Takes root, role, files, command, env, ports, nodeTerms and maxUnavailable. */}}
{{- define "clusterras.daemonSet" -}}
{{- $values := .root.Values }}
{{- $site := index $values .role }}
{{- $isServer := eq .role "server" }}
{{- $modules := list }}
{{- if $values.capture.module }}{{ $modules = append $modules "clusterras" }}{{ end }}
{{- if $values.capture.netconsole }}{{ $modules = append $modules "netconsole" }}{{ end -}}
apiVersion: v1
kind: Secret
metadata:
  {{- include "clusterras.metadata" . | nindent 2 }}
data:
  {{- range $path, $text := .files }}
  {{ replace "/" "_" $path | quote }}: {{ b64enc $text | quote }}
  {{- end }}
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  {{- include "clusterras.metadata" . | nindent 2 }}
spec:
  selector:
    matchLabels:
      {{- include "clusterras.selector" . | nindent 6 }}
  # No minReadySeconds: an update would stop all pods at once that have been ready for less.
  updateStrategy:
    type: RollingUpdate
    rollingUpdate:
      maxUnavailable: {{ toJson .maxUnavailable }}
  template:
    metadata:
      labels:
        {{- merge (include "clusterras.labels" . | fromYaml) $site.podLabels | toYaml | nindent 8 }}
      annotations:
        {{- merge (dict "checksum/config" (include "clusterras.restartChecksum" .files)) $site.podAnnotations | toYaml | nindent 8 }}
    spec:
      {{- if and $isServer $values.controller.enabled }}
      serviceAccountName: {{ .root.Release.Name }}-server
      {{- else }}
      automountServiceAccountToken: false
      {{- end }}
      hostNetwork: true
      dnsPolicy: {{ $site.dnsPolicy }}
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      {{- with $values.priorityClassName }}
      priorityClassName: {{ quote . }}
      {{- end }}
      {{- with $values.imagePullSecrets }}
      imagePullSecrets: {{ toJson . }}
      {{- end }}
      # A failed node is released only once its rasd runs again, so no taint may keep that away.
      tolerations:
        - operator: Exists
      nodeSelector: {{ merge (dict "kubernetes.io/os" "linux") ($site.nodeSelector | default dict) | toJson }}
      {{- with .nodeTerms }}
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms: {{ toJson . }}
      {{- end }}
      securityContext:
        runAsUser: 0
        seccompProfile: {type: RuntimeDefault}
      {{- if $modules }}
      initContainers:
        - name: module
          {{- include "clusterras.image" .root | nindent 10 }}
          command: [/bin/sh, -c, {{ .root.Files.Get "files/load-modules" | toJson }}, load-modules, /usr/lib/clusterras/modules]
          args: {{ toJson $modules }}
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL], add: [SYS_MODULE, SYS_CHROOT]}
            seLinuxOptions: {type: spc_t}
          volumeMounts:
            - {name: host, mountPath: /host, readOnly: true}
      {{- end }}
      containers:
        - name: rasd
          {{- include "clusterras.image" .root | nindent 10 }}
          command: {{ toJson .command }}
          env:
            - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
            {{- if $values.host.shutdowns }}
            # The default is below /var/run, which the image does not have.
            - {name: DBUS_SYSTEM_BUS_ADDRESS, value: "unix:path=/run/dbus/system_bus_socket"}
            {{- end }}
            {{- .env | nindent 12 }}
            {{- range $site.env }}
            - {{ toJson . }}
            {{- end }}
          ports: {{ toJson .ports }}
          # A server answers only once it has opened its ledger.
          startupProbe:
            httpGet: {host: 127.0.0.1, port: 7409, path: /livez}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 300
          livenessProbe:
            httpGet: {host: 127.0.0.1, port: 7409, path: /livez}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # An update stops all old pods at once that are not ready, so an election must not make them so.
          readinessProbe:
            httpGet: {host: 127.0.0.1, port: 7409, path: /readyz}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 6
          resources: {{ toJson $site.resources }}
          # The default would be a file in the host's /dev.
          terminationMessagePath: /tmp/termination-log
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext:
            readOnlyRootFilesystem: true
            {{- if or $values.capture.module $values.host.kernelLog }}
            # No other container may open a device of the host.
            privileged: true
            {{- else }}
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
              {{- if $isServer }}
              add: [NET_ADMIN]
              {{- end }}
            {{- if or $values.capture.netconsole $values.host.shutdowns }}
            # The runtime's profile forbids writing to configfs, and calls on the system bus.
            appArmorProfile: {type: Unconfined}
            {{- end }}
            {{- end }}
          volumeMounts:
            - {name: config, mountPath: /etc/clusterras, readOnly: true}
            - {name: data, mountPath: /var/lib/clusterras}
            - {name: run, mountPath: /run/clusterras}
            - {name: tmp, mountPath: /tmp}
            {{- if $values.capture.module }}
            # All of it, so that a module that is loaded later is found.
            - {name: dev, mountPath: /dev}
            {{- end }}
            {{- if $values.capture.netconsole }}
            - {name: configfs, mountPath: /sys/kernel/config}
            {{- end }}
            {{- if $values.host.shutdowns }}
            - {name: dbus, mountPath: /run/dbus, readOnly: true}
            {{- end }}
            {{- if $values.host.files }}
            # Without propagation, the pod would keep other pods' volumes mounted.
            - {name: host, mountPath: /host, readOnly: true, mountPropagation: HostToContainer}
            {{- end }}
            {{- range $site.volumeMounts }}
            - {{ toJson . }}
            {{- end }}
      volumes:
        - name: config
          secret:
            secretName: {{ .root.Release.Name }}-{{ .role }}
            defaultMode: 256 # 0400
            items:
              {{- range $path, $_ := .files }}
              - {key: {{ replace "/" "_" $path | quote }}, path: {{ quote $path }}}
              {{- end }}
        - {name: data, hostPath: {path: {{ quote $values.host.dataDirectory }}, type: DirectoryOrCreate}}
        - {name: run, hostPath: {path: /run/clusterras, type: DirectoryOrCreate}}
        - {name: tmp, emptyDir: {}}
        {{- if $values.capture.module }}
        - {name: dev, hostPath: {path: /dev, type: Directory}}
        {{- end }}
        {{- if $values.capture.netconsole }}
        # Without a type, because it may appear only when the init container loads netconsole.
        - {name: configfs, hostPath: {path: /sys/kernel/config}}
        {{- end }}
        {{- if $values.host.shutdowns }}
        - {name: dbus, hostPath: {path: /run/dbus, type: DirectoryOrCreate}}
        {{- end }}
        {{- if or $values.host.files $modules }}
        - {name: host, hostPath: {path: /, type: Directory}}
        {{- end }}
        {{- range $site.volumes }}
        - {{ toJson . }}
        {{- end }}
{{- end }}
