# The image that packaging/build.sh oci builds, in a registry of yours.
image: takhin:0.3.0
imagePullPolicy: IfNotPresent
imagePullSecrets: []
#  - name: registry-login

# The name of the StatefulSet and the service. Empty for the name of the release, followed by -takhin if it lacks that word.
fullnameOverride: ""

# The number of nodes. Nodes beyond initialVoters join with the cluster's key.
replicas: 3
# The nodes that form the cluster at its first start: at most replicas. Do not raise it later.
initialVoters: 3
# Whether pods with empty volumes found a cluster only after: kubectl exec takhin-0 -- takhin init
# With false they do so at once, and again if they all lose their volumes. That suits clusters for tests.
awaitInit: true

# The secret with the cluster's key, in the file cluster.pem. Create it before the first start:
#   takhin security new-cluster > cluster.pem
#   kubectl create secret generic takhin-cluster-key --from-file=cluster.pem
# Empty for a cluster without TLS between its nodes, which accepts any pod as a node.
clusterKeySecret: takhin-cluster-key

# Kafka clients outside Kubernetes. Each node gets a service of its own, because clients connect to particular nodes.
external:
  # HOST:PORT at which clients reach node 0, 1 and so on: at least one for each replica. Empty for no external access.
  addresses: []
  # LoadBalancer: each HOST leads to the load balancer of that node's service.
  # NodePort: HOST is any machine of the Kubernetes cluster, and PORT is a different node port for each node.
  # ClusterIP: your own proxy passes TCP on to the services.
  type: LoadBalancer
  # With sasl-ssl, clients need a user and the certificate of the cluster's CA. With plaintext, anyone can connect.
  protocol: sasl-ssl
  # Of each service. {host} is replaced by the HOST of its node.
  annotations: {}
  #  external-dns.alpha.kubernetes.io/hostname: "{host}"

# Whether the nodes serve the schema registry, at port 8081 of the cluster's service. It has the TLS and the users of the admin port.
schemaRegistry: false

storage:
  size: 100Gi
  # Empty for the default storage class.
  className: ""

resources:
  requests: {cpu: "1", memory: 2Gi}
  limits: {memory: 2Gi}

# As in the specification of a pod.
nodeSelector: {}
tolerations: []
affinity: {}
priorityClassName: ""
serviceAccountName: ""
podAnnotations: {}

# The first pod runs takhin apply with this state at its start and after each change. That deletes nothing:
# a state that would delete records or replicas, such as a shorter retention, is refused in the log of the container apply,
# until you have made that change with takhin topic alter.
apply:
  state: {}
  #  topics: [{name: orders, partitions: 12}]
  #  subjects: [{name: orders-key, type: avro, schema: '"string"'}]
  #  users: [{name: shop, passwordFile: shop}]
  # The secret whose keys passwordFile names.
  passwordsSecret: ""

# More settings, as environment variables: docs/reference/configuration.md has all of them.
env: {}
#  TAKHIN_TOPICS_AUTO_CREATE: "true"
