# Configuration of takhin. Other keys have defaults: see man takhin.yaml.
# JVM options: TAKHIN_JAVA_OPTS in /etc/default/takhin. The heap is a quarter of the memory, at most 4 GB, unless -Xmx is set there.

node:
  id: 1
  dataDir: /var/lib/takhin

# Listen address for Kafka clients. To serve other machines, use an address that they can reach.
kafka:
  listen: 127.0.0.1:9092

# Listen address for takhin commands. Until permissions are enforced there is no authentication: use an address that only
# operators can reach. Root and members of the UNIX group takhin can use the socket without a login.
admin:
  listen: 127.0.0.1:7070
  socket: /run/takhin/admin.sock

# Listen address of the schema registry, such as 127.0.0.1:8081. Set it on all nodes or on none.
schemaRegistry:
  listen: "off"

# Listen address for other nodes. This node is a cluster of one; before you add others, use an address that they can
# reach. With an empty data directory, the node founds a cluster only after the first installation of the package, or after takhin init.
raft:
  listen: 127.0.0.1:7000
  initialVoters: 1@127.0.0.1:7000
  awaitInit: true
