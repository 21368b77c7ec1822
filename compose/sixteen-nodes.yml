# Sixteen nodes on two internal IPv6 networks, without TLS, for trying out faults.
# Build the image with compose/make-image; see docs/guides/containers.md.
version: "2.4"

x-node: &node
  image: ${CLUSTERRAS_IMAGE:-clusterras:local}
  stop_grace_period: 20s

x-map: &map ./sixteen-nodes.json:/etc/clusterras/topology.json:ro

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
  n04:
    <<: *node
    hostname: n04
    volumes: [*map, "n04:/var/lib/clusterras"]
    networks: {die0: {ipv6_address: "fd00:a::4"}, die1: {ipv6_address: "fd00:a:1::4"}}
  n05:
    <<: *node
    hostname: n05
    volumes: [*map, "n05:/var/lib/clusterras"]
    networks: {die0: {ipv6_address: "fd00:a::5"}, die1: {ipv6_address: "fd00:a:1::5"}}
  n06:
    <<: *node
    hostname: n06
    volumes: [*map, "n06:/var/lib/clusterras"]
    networks: {die0: {ipv6_address: "fd00:a::6"}, die1: {ipv6_address: "fd00:a:1::6"}}
  n07:
    <<: *node
    hostname: n07
    volumes: [*map, "n07:/var/lib/clusterras"]
    networks: {die0: {ipv6_address: "fd00:a::7"}, die1: {ipv6_address: "fd00:a:1::7"}}
  n08:
    <<: *node
    hostname: n08
    volumes: [*map, "n08:/var/lib/clusterras"]
    networks: {die0: {ipv6_address: "fd00:a::8"}, die1: {ipv6_address: "fd00:a:1::8"}}
  n09:
    <<: *node
    hostname: n09
    volumes: [*map, "n09:/var/lib/clusterras"]
    networks: {die0: {ipv6_address: "fd00:a::9"}, die1: {ipv6_address: "fd00:a:1::9"}}
  n10:
    <<: *node
    hostname: n10
    volumes: [*map, "n10:/var/lib/clusterras"]
    networks: {die0: {ipv6_address: "fd00:a::a"}, die1: {ipv6_address: "fd00:a:1::a"}}
  n11:
    <<: *node
    hostname: n11
    volumes: [*map, "n11:/var/lib/clusterras"]
    networks: {die0: {ipv6_address: "fd00:a::b"}, die1: {ipv6_address: "fd00:a:1::b"}}
  n12:
    <<: *node
    hostname: n12
    volumes: [*map, "n12:/var/lib/clusterras"]
    networks: {die0: {ipv6_address: "fd00:a::c"}, die1: {ipv6_address: "fd00:a:1::c"}}
  n13:
    <<: *node
    hostname: n13
    volumes: [*map, "n13:/var/lib/clusterras"]
    networks: {die0: {ipv6_address: "fd00:a::d"}, die1: {ipv6_address: "fd00:a:1::d"}}
  n14:
    <<: *node
    hostname: n14
    volumes: [*map, "n14:/var/lib/clusterras"]
    networks: {die0: {ipv6_address: "fd00:a::e"}, die1: {ipv6_address: "fd00:a:1::e"}}
  n15:
    <<: *node
    hostname: n15
    volumes: [*map, "n15:/var/lib/clusterras"]
    networks: {die0: {ipv6_address: "fd00:a::f"}, die1: {ipv6_address: "fd00:a:1::f"}}
  n16:
    <<: *node
    hostname: n16
    volumes: [*map, "n16:/var/lib/clusterras"]
    networks: {die0: {ipv6_address: "fd00:a::10"}, die1: {ipv6_address: "fd00:a:1::10"}}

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
  n04:
  n05:
  n06:
  n07:
  n08:
  n09:
  n10:
  n11:
  n12:
  n13:
  n14:
  n15:
  n16:
