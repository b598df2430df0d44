#!/usr/bin/env bash
# Three nodes of takhin on this machine: throughput of Kafka's producer with few and with many partitions, alternately.
#   spread.sh [-r RUNS] [-m MIB] [PARTITIONS...]     default: 3 runs of 150 MiB with 1000 and 10000 partitions, each beside 6
# Records of 1 KiB, acks=all, batches of 64 KiB. Prints MB/s and the median of the ratios to 6 partitions. Each partition gets a record first, which creates its files.
set -euo pipefail
shopt -s inherit_errexit
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
source "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"

runs=3 mib=150
while getopts r:m: option; do
  case $option in
    r) runs=$OPTARG ;;
    m) mib=$OPTARG ;;
    *) exit 2 ;;
  esac
done
shift $((OPTIND - 1))
many=("$@")
((${#many[@]})) || many=(1000 10000)

"$takhin" version >/dev/null # builds if necessary
kafka_jars
start_takhin 27000
"$takhin" wait ready --timeout 180s >/dev/null || { tail -n 5 "$bench_dir"/log? >&2; die "takhin did not become ready"; }

# create PARTITIONS
create() {
  local start
  start=$(now_ms)
  "$takhin" topic create "p-$1" --partitions "$1" --timeout 900s >/dev/null
  printf 'created %d partitions in %d ms\n' "$1" $(($(now_ms) - start)) >&2
  load_tool "$takhin_bootstrap" "p-$1" "$1" 1 batch.size=100 request.timeout.ms=300000 delivery.timeout.ms=900000 \
    partitioner.class=org.apache.kafka.clients.producer.RoundRobinPartitioner >/dev/null
}
produce() {
  load_tool "$takhin_bootstrap" "p-$1" $((mib * 1024)) 1024 acks=all batch.size=65536 linger.ms=5 | sed -n '$s/.*(\([0-9.]*\) MB.sec.*/\1/p'
}

create 6
for partitions in "${many[@]}"; do create "$partitions"; done
for ((run = 0; run <= runs; run++)); do # the first run is a warm-up
  few=$(produce 6)
  ((run == 0)) || printf '%6d partitions %8s MB/s\n' 6 "$few"
  for partitions in "${many[@]}"; do
    speed=$(produce "$partitions")
    ((run > 0)) || continue
    printf '%6d partitions %8s MB/s\n' "$partitions" "$speed"
    awk -v a="$speed" -v b="$few" 'BEGIN {print a / b}' >>"$bench_dir/ratio-$partitions"
  done
done
require_running "${takhin_pids[@]}"
for partitions in "${many[@]}"; do printf '%6d partitions %8.2f of 6\n' "$partitions" "$(median <"$bench_dir/ratio-$partitions")"; done
