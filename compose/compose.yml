# Three nodes with mutual TLS, and the console on https://localhost:7400. See docs/guides/containers.md.
version: "2.4"

x-node: &node
  image: &image ${CLUSTERRAS_IMAGE:-clusterras:local}
  # Containers share the host's kernel, so they have no kernel events of their own.
  entrypoint: [rasd, --sources, ""]
  cap_drop: [ALL]
  stop_grace_period: 20s
  depends_on:
    init: {condition: service_completed_successfully}

services:
  # Creates the CA once, and gives each node only its own bundle.
  init:
    image: *image
    network_mode: none
    volumes: ["pki:/pki", "n1-config:/n1", "n2-config:/n2", "n3-config:/n3"]
    entrypoint: []
    command:
      - sh
      - -ec
      - |
        [ -d /pki/lab ] || rasctl init --cluster lab --out /pki/lab n1=10.74.2.11 n2=10.74.2.12 n3=10.74.2.13
        for node in n1 n2 n3; do cp -au /pki/lab/$$node/. /$$node; done
  n1:
    <<: *node
    hostname: n1
    volumes: ["n1-config:/etc/clusterras:ro", "n1-data:/var/lib/clusterras"]
    networks: {lab: {ipv4_address: 10.74.2.11}}
    ports: ["127.0.0.1:${CLUSTERRAS_PORT:-7400}:7400"]
  n2:
    <<: *node
    hostname: n2
    volumes: ["n2-config:/etc/clusterras:ro", "n2-data:/var/lib/clusterras"]
    networks: {lab: {ipv4_address: 10.74.2.12}}
  n3:
    <<: *node
    hostname: n3
    volumes: ["n3-config:/etc/clusterras:ro", "n3-data:/var/lib/clusterras"]
    networks: {lab: {ipv4_address: 10.74.2.13}}

networks:
  lab:
    ipam:
      config: [{subnet: 10.74.2.0/24}]

volumes:
  pki:
  n1-config:
  n1-data:
  n2-config:
  n2-data:
  n3-config:
  n3-data:
