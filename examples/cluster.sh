#!/usr/bin/env bash
# Starts a cluster of three nodes on this machine, writes and reads a record, and stops the cluster.
#   cluster.sh [DIRECTORY]     directory for the data (default: a temporary one)
# TAKHIN sets the program (default: that of this clone, built if necessary). KEEP=1 leaves the cluster running.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
takhin=${TAKHIN:-$root/takhin}
directory=${1:-$(mktemp -d)}
voters=1@127.0.0.1:7001,2@127.0.0.1:7002,3@127.0.0.1:7003
export TAKHIN_BOOTSTRAP=127.0.0.1:7071,127.0.0.1:7072,127.0.0.1:7073
nodes=()

stop() {
  [[ ${KEEP:-} ]] || { kill "${nodes[@]}" 2>/dev/null || true; wait; }
}
trap stop EXIT

"$takhin" version # builds if necessary
for port in 700{1,2,3} 707{1,2,3} 909{1,2,3}; do
  if (exec 3<>"/dev/tcp/127.0.0.1/$port") 2>/dev/null; then
    echo "port $port is in use: stop the process that uses it first" >&2
    exit 1
  fi
done
mkdir -p "$directory"
for id in 1 2 3; do
  "$takhin" serve --id $id --data-dir "$directory/node-$id" --initial-voters $voters \
    --raft 127.0.0.1:700$id --admin 127.0.0.1:707$id --kafka 127.0.0.1:909$id \
    >"$directory/node-$id.out" 2>>"$directory/node-$id.log" &
  nodes+=($!)
done

# Waits for a node; fails immediately if its process ends.
await() { # ID
  local node=${nodes[$1 - 1]} waiting ended
  "$takhin" wait ready --bootstrap "127.0.0.1:707$1" --timeout 2m >&2 &
  waiting=$!
  wait -n -p ended "$waiting" "$node" || true
  if [[ $ended == "$node" ]]; then
    kill "$waiting" 2>/dev/null || true
    echo "node $1 has stopped: $(grep '^takhin:' "$directory/node-$1.log" | tail -1)" >&2
    exit 1
  fi
}
for id in 1 2 3; do await $id; done
"$takhin" wait nodes=3 --timeout 1m >&2
"$takhin" node list

"$takhin" topic create orders --partitions 3 --replication-factor 3 --if-not-exists
echo "hello" | "$takhin" produce orders
"$takhin" consume orders --to end
"$takhin" cluster verify
echo "three nodes in $directory, led by node $("$takhin" leader)"
