schemaVersion: 1
leader: "1"
quorum: 2
tolerance: 1
nodes:
- id: "1"
  role: voter
  alive: true
  silentMs: 0
  leads: 2
  lag: 0
  drained: false
  version: 0.1.0
  featureLevel: 1
  raft: db1:7000
  kafka: db1:9092
  admin: db1:7070
  rack: east
  listeners:
    tls: db1:9093
  replicas: 3
  storedBytes: 1500000000
  freeBytes: 80000000000
- id: "2"
  role: voter
  alive: true
  silentMs: 120
  leads: 1
  lag: 0
  drained: true
  version: 0.1.0
  featureLevel: 1
  raft: db2:7000
  kafka: db2:9092
  admin: db2:7070
  listeners: {}
  replicas: 3
  storedBytes: 1500000000
  freeBytes: 80000000000
- id: "3"
  role: voter
  alive: false
  silentMs: 700000
  leads: 0
  lag: -1
  drained: false
  version: 0.1.0
  featureLevel: 1
  raft: db3:7000
  kafka: db3:9092
  admin: db3:7070
  listeners: {}
  replicas: 3
  storedBytes: 1500000000
  copyingBytes: 500000000
- id: "4"
  role: learner
  alive: false
  silentMs: 3700000
  leads: 0
  lag: -1
  drained: false
  version: 0.1.0
  featureLevel: 1
  raft: db4:7000
  kafka: db4:9092
  admin: db4:7070
  listeners: {}
  replicas: 3
  storedBytes: -1
- id: "5"
  role: joining
  alive: true
  silentMs: 10
  leads: 0
  lag: 0
  drained: false
  version: 0.1.0
  featureLevel: 1
  raft: db5:7000
  kafka: db5:9092
  admin: db5:7070
  listeners: {}
  replicas: 3
  storedBytes: 1500000000
  freeBytes: 80000000000
change:
  id: id
  what: add-voter 5
  step: 1
  steps: 1
  rollingBack: false
  node: "5"
  lag: 1234
