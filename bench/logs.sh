#!/usr/bin/env bash
# Compares the partition logs of two versions of takhin, each as a cluster of one node, alternately.
#   logs.sh OTHER_TAKHIN [PARTITIONS] [ROUNDS]     default: 100000 partitions, which need 1 GB of heap, and 3 rounds
# Prints a line for each measurement: the first record of all partitions and of single new ones, the start after SIGTERM and
# SIGKILL, and a record for a resting and for an open partition. The last one shows what a request costs without opening a log.
set -euo pipefail
shopt -s inherit_errexit
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
source "$bench_root/bench/cluster.sh"

declare -A programs=([before]=${1:?name the other version} [now]=$takhin) ports=([before]=27400 [now]=27500)
partitions=${2:-100000} rounds=${3:-3} node_ids=(1)
export TAKHIN_JAVA_OPTS=${TAKHIN_JAVA_OPTS:--Xmx1g}
for program in "${programs[@]}"; do "$program" version >/dev/null; done # builds if necessary
kafka_jars
compile ManyPartitions

client() { (kafka_class -XX:TieredStopAtLevel=1 -cp "$bench_dir/classes:$kafka_lib/*" ManyPartitions "$takhin_bootstrap" "$1" "$partitions") 2>>"$bench_dir/client.log"; }

# measure WHAT COMMAND...: prints what the command prints, or else its duration.
measure() {
  local start result
  start=$(now_ms)
  "${@:2}" >"$bench_dir/result" || { tail -n 5 "$bench_dir/client.log" "$bench_dir/log1" >&2; die "failed: ${*:2}"; }
  result=$(<"$bench_dir/result")
  printf '%-7s %-44s %s\n' "$side" "$1" "${result:-$(($(now_ms) - start))}"
}

start() {
  takhin=${programs[$side]}
  start_takhin "${ports[$side]}"
  "$takhin" wait ready --bootstrap 127.0.0.1:$((ports[$side] + 21)) --timeout 900s >/dev/null 2>&1
}

stop() {
  kill "-$1" "${takhin_pids[1]}"
  tail --pid="${takhin_pids[1]}" -s 0.1 -f /dev/null
}

for side in before now; do
  start
  client create
  measure 'a new partition: p50 and p99, ms' client write
  measure 'the first record of all partitions, ms' client fill
  stop TERM
done
for _ in $(seq "$rounds"); do
  for side in before now; do
    measure 'ready after SIGTERM, ms' start
    measure 'a resting partition: p50 and p99, ms' client write
    measure 'an open partition: p50 and p99, ms' client write
    stop KILL
    measure 'ready after SIGKILL, ms' start
    stop TERM
  done
done
