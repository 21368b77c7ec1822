# See docs/guides/kubernetes.md. Keep your settings in a file of your own, and pass it after the one from rasctl init.

# Required, such as registry.example/clusterras:0.6.0.
image: ""
imagePullPolicy: IfNotPresent
imagePullSecrets: []
priorityClassName: system-node-critical

# How a panic leaves a node. The crash-kernel notifier needs no value: it is used where the host has it.
capture:
  # Load the kernel module from the host or the image. The pods are then privileged.
  module: true
  # Send the kernel's messages to the servers, in clear text and unauthenticated.
  netconsole: false

# What the pods get of their host.
host:
  # /dev/kmsg, for OOM kills and conditions. The pods are then privileged.
  kernelLog: true
  # The system bus, for reboots and shutdowns.
  shutdowns: true
  # The root directory, read-only: for pstore, the doctor, and the check of the notifier.
  files: true
  # The servers' ledger and the agents' credentials. It outlasts the release.
  dataDirectory: /var/lib/clusterras

controller:
  enabled: true
  # The members of schedulers.json, such as {evict: true}.
  settings: {}
  # HOST:PORT of the API server, if the nodes cannot reach it through the Service "kubernetes".
  apiServer: ""
  # Gives the controller's role to this user too, for servers outside Kubernetes.
  user: ""

# The members of the notifications file and of the kernel log rules.
notifications: {}
kernelLogRules: {}

server:
  # More members of rasd.json.
  config: {}
  # More files in /etc/clusterras, as name: text.
  files: {}
  # Use Default if pages must go out while the cluster's DNS is down, and no channel names a Service.
  dnsPolicy: ClusterFirstWithHostNet
  # No limits, because a throttled or killed server acks nothing.
  resources:
    requests: {cpu: 250m, memory: 256Mi}
  env: []
  volumes: []
  volumeMounts: []
  podAnnotations: {}
  podLabels: {}

agent:
  # More members of agent.json.
  config: {}
  files: {}
  nodeSelector: {}
  maxUnavailable: 10%
  dnsPolicy: Default
  resources:
    requests: {cpu: 20m, memory: 64Mi}
  env: []
  volumes: []
  volumeMounts: []
  podAnnotations: {}
  podLabels: {}

monitoring:
  # These two need the Prometheus operator.
  serviceMonitor: false
  rules: false
  # A ConfigMap for Grafana's sidecar.
  dashboard: false
  # For all three, such as {release: prometheus}.
  labels: {}

# Written by rasctl init --kubernetes.
cluster: {}
