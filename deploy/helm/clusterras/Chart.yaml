apiVersion: v2
name: clusterras
description: Reports kernel panics and node faults, and takes failed nodes out of service
type: application
version: 0.6.0
appVersion: 0.6.0
# Earlier versions stop a healthy pod of a DaemonSet while another is down, which would cost the servers their quorum.
kubeVersion: ">=1.31.0-0"
