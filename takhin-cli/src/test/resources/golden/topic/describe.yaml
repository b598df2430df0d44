schemaVersion: 1
name: orders
id: a1B2c3D4e5F6g7H8i9J0kA
replicationFactor: 1
createdAtMs: 1769860800000
partitions:
- partition: 0
  group: 0
  leader: "1"
  leaderEpoch: 3
  replicas:
  - "1"
  - "2"
  - "3"
  inSync:
  - "1"
  - "2"
  - "3"
  startOffset: 100
  endOffset: 1500
  stableOffset: 1500
  sizeBytes: 123456
  assigned: []
  movingTo:
  - "1"
  - "2"
  - "4"
- partition: 1
  group: 1
  leaderEpoch: 4
  replicas:
  - "3"
  - "2"
  inSync:
  - "2"
  startOffset: 0
  endOffset: 42
  stableOffset: 40
  sizeBytes: 512
  assigned:
  - "3"
  - "2"
  - "4"
  offline: "can't append at offset 42: No space left on device"
configs:
- name: cleanup.policy
  value: compact
  source: topic
  documentation: How old records go.
- name: retention.ms
  value: "604800000"
  source: default
  documentation: How long records stay.
mirror: old
