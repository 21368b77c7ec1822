# Three nodes on two internal IPv6 networks, without TLS, for trying out faults.
# Build the image with compose/make-image; see docs/guides/containers.md.
version: "2.4"

x-node: &node
  image: ${CLUSTERRAS_IMAGE:-clusterras:local}
  stop_grace_period: 20s

x-map: &map ./three-nodes.json:/etc/clusterras/topology.json:ro

services:
  n01:
    <<: *node
    hostname: n01
    volumes: [*map, "n01:/var/lib/clusterras"]
    networks: {die0: {ipv6_address: "fd00:a::1"}, die1: {ipv6_address: "fd00:a:1::1"}}
  n02:
    <<: *node
    hostname: n02
    volumes: [*map, "n02:/var/lib/clusterras"]
    networks: {die0: {ipv6_address: "fd00:a::2"}, die1: {ipv6_address: "fd00:a:1::2"}}
  n03:
    <<: *node
    hostname: n03
    volumes: [*map, "n03:/var/lib/clusterras"]
    networks: {die0: {ipv6_address: "fd00:a::3"}, die1: {ipv6_address: "fd00:a:1::3"}}

networks:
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
