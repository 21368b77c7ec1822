# Three nodes on three etcd members, without TLS, on internal networks. See docs/guides/etcd.md.
# Build the image with: compose/make-image --with-etcd
version: "2.4"

x-etcd: &etcd
  image: &image ${CLUSTERRAS_IMAGE:-clusterras:etcd}
  # $0 is the member's number, from its command.
  entrypoint:
    - sh
    - -c
    - >-
      exec etcd --name etcd$$0 --data-dir /var/lib/etcd/data --auto-compaction-retention 1h
      --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://10.74.3.1$$0:2379
      --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://10.74.3.1$$0:2380
      --initial-cluster etcd1=http://10.74.3.11:2380,etcd2=http://10.74.3.12:2380,etcd3=http://10.74.3.13:2380

x-node: &node
  image: *image
  command: [--etcd, "http://10.74.3.11:2379,http://10.74.3.12:2379,http://10.74.3.13:2379"]
  stop_grace_period: 20s
  depends_on: [etcd1, etcd2, etcd3]

x-topology: &topology ./three-nodes.json:/etc/clusterras/topology.json:ro

services:
  etcd1:
    <<: *etcd
    command: ["1"]
    networks: {store: {ipv4_address: 10.74.3.11}}
    volumes: ["etcd1:/var/lib/etcd"]
  etcd2:
    <<: *etcd
    command: ["2"]
    networks: {store: {ipv4_address: 10.74.3.12}}
    volumes: ["etcd2:/var/lib/etcd"]
  etcd3:
    <<: *etcd
    command: ["3"]
    networks: {store: {ipv4_address: 10.74.3.13}}
    volumes: ["etcd3:/var/lib/etcd"]
  n01:
    <<: *node
    hostname: n01
    volumes: [*topology, "n01:/var/lib/clusterras"]
    networks: {store: {}, die0: {ipv6_address: "fd00:a::1"}, die1: {ipv6_address: "fd00:a:1::1"}}
  n02:
    <<: *node
    hostname: n02
    volumes: [*topology, "n02:/var/lib/clusterras"]
    networks: {store: {}, die0: {ipv6_address: "fd00:a::2"}, die1: {ipv6_address: "fd00:a:1::2"}}
  n03:
    <<: *node
    hostname: n03
    volumes: [*topology, "n03:/var/lib/clusterras"]
    networks: {store: {}, die0: {ipv6_address: "fd00:a::3"}, die1: {ipv6_address: "fd00:a:1::3"}}

networks:
  store:
    internal: true
    ipam:
      config: [{subnet: 10.74.3.0/24}]
  die0:
    internal: true
    enable_ipv6: true
    ipam:
      config:
        - subnet: 10.74.0.0/24 # unused, but Docker 20.10 requires an IPv4 subnet
        - subnet: "fd00:a:0::/64"
          gateway: "fd00:a:0::fffe"
  die1:
    internal: true
    enable_ipv6: true
    ipam:
      config:
        - subnet: 10.74.1.0/24 # unused, but Docker 20.10 requires an IPv4 subnet
        - subnet: "fd00:a:1::/64"
          gateway: "fd00:a:1::fffe"

volumes:
  n01:
  n02:
  n03:
  etcd1:
  etcd2:
  etcd3:
