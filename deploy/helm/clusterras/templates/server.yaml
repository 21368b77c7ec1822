{{- include "clusterras.check" . }}
{{- $terms := list }}
{{- range include "clusterras.podServers" . | fromJsonArray }}
  {{- $terms = append $terms (dict "matchFields" (list (dict "key" "metadata.name" "operator" "In" "values" (list .node)))) }}
{{- end }}
{{- /* A DaemonSet, because each server belongs to one node's address and disk, and stays there through a drain. */}}
{{- if $terms }}
{{- $tls := "/etc/clusterras/tls/$(NODE_NAME)" }}
{{- include "clusterras.daemonSet" (dict
  "root" .
  "role" "server"
  "files" (include "clusterras.serverFiles" . | fromJson)
  "command" (list "rasd" "--config" "/etc/clusterras/rasd.json" "--node" "$(NODE_NAME)" "--tls" $tls)
  "env" (printf "- {name: CLUSTERRAS_CREDENTIALS, value: %q}\n%s" $tls (include "clusterras.controllerEnv" .))
  "ports" (list (dict "name" "https" "containerPort" 7400) (dict "name" "agents" "containerPort" .Values.cluster.agentPort "protocol" "UDP"))
  "nodeTerms" $terms
  "maxUnavailable" 1) }}
{{- end }}
