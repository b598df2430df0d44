# Three nodes on one machine.
#   docker compose -f packaging/compose/compose.yaml up -d
#   docker compose -f packaging/compose/compose.yaml exec node1 takhin node list
# Kafka clients on this machine connect to 127.0.0.1:9092, those in containers of the same network to node1:29092.
# The web UI and the admin RPC are at http://127.0.0.1:7070.
# For a schema registry at http://127.0.0.1:8081, and at node1:8081 for containers, set TAKHIN_SCHEMA_REGISTRY_LISTEN=0.0.0.0 before "up".
# There is neither TLS nor authentication, which is right for development only: see docs/guides/secure.md.
x-node: &node
  image: ${TAKHIN_IMAGE:-takhin:0.3.0}
  restart: on-failure
  stop_grace_period: 2m
x-environment: &environment
  TAKHIN_RAFT_LISTEN: 0.0.0.0:7000
  TAKHIN_RAFT_INITIAL_VOTERS: 1@node1:7000,2@node2:7000,3@node3:7000
  TAKHIN_ADMIN_LISTEN: 0.0.0.0:7070
  TAKHIN_KAFKA_LISTENERS_INSIDE_LISTEN: 0.0.0.0:29092
  TAKHIN_SCHEMA_REGISTRY_LISTEN: ${TAKHIN_SCHEMA_REGISTRY_LISTEN:-off}
  TAKHIN_SECURITY_INSECURE: "true"

services:
  node1:
    <<: *node
    environment:
      <<: *environment
      TAKHIN_NODE_ID: 1
      TAKHIN_KAFKA_LISTEN: 0.0.0.0:9092
      TAKHIN_KAFKA_ADVERTISED: 127.0.0.1:9092
      TAKHIN_KAFKA_LISTENERS_INSIDE_ADVERTISED: node1:29092
    ports: ["127.0.0.1:9092:9092", "127.0.0.1:7070:7070", "127.0.0.1:8081:8081"]
    volumes: ["data1:/var/lib/takhin"]
  node2:
    <<: *node
    environment:
      <<: *environment
      TAKHIN_NODE_ID: 2
      TAKHIN_KAFKA_LISTEN: 0.0.0.0:9093
      TAKHIN_KAFKA_ADVERTISED: 127.0.0.1:9093
      TAKHIN_KAFKA_LISTENERS_INSIDE_ADVERTISED: node2:29092
    ports: ["127.0.0.1:9093:9093", "127.0.0.1:7071:7070"]
    volumes: ["data2:/var/lib/takhin"]
  node3:
    <<: *node
    environment:
      <<: *environment
      TAKHIN_NODE_ID: 3
      TAKHIN_KAFKA_LISTEN: 0.0.0.0:9094
      TAKHIN_KAFKA_ADVERTISED: 127.0.0.1:9094
      TAKHIN_KAFKA_LISTENERS_INSIDE_ADVERTISED: node3:29092
    ports: ["127.0.0.1:9094:9094", "127.0.0.1:7072:7070"]
    volumes: ["data3:/var/lib/takhin"]

volumes:
  data1:
  data2:
  data3:
