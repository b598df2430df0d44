#!/usr/bin/env bash
# Compares three nodes of takhin with three of Apache Kafka on this machine, with Kafka's load tools, alternately: K T K T ...
#   compare.sh [-r RUNS] [-m MIB] [-w MIB] [-p PARTITIONS] [-b TAKHIN] [CASE...]    default: 3 runs of 300 MiB after a warm-up, 6 partitions, all cases
#   -b TAKHIN   another version of takhin takes the place of Kafka, except in the cases spread, clients and tls
# Cases: large-1k large-100    acks=all, batches of 64 KiB, records of 1 KiB and 100 B
#        default-1k default-100  the same with the producer's default settings
#        synced-1k             large-1k, but Kafka also flushes each batch (flush.messages=1)
#        ack                   one record at a time: median and 99th percentile until it is acknowledged
#        ack-synced            the same, but Kafka also flushes each batch
#        rate rate-synced      the same two at 1000 records per second, for 20 s after a warm-up of 20 s
#        consume               reads the records of large-1k from the start
#        spread clients        bench/spread.sh (many partitions and few) and bench/clients.sh (takhin's client and Kafka's)
#        tls                   bench/tls.sh (takhin without TLS, with TLS between nodes, and with TLS for clients as well)
# Each case uses new nodes, so the order does not matter. -w sets the amount of data for the warm-up, because JIT compilation takes long. The page cache is
# filled first, as on a machine that has been running for a day: a virtual machine may have to request free pages from its host.
# takhin syncs to disk before it acknowledges, Kafka only in the cases noted above. Prints a line per run, then for each case the
# median of the ratios takhin / Kafka: throughput, CPU per MB, bytes on disk per byte and replica, and resident memory per node afterwards, or the latencies.
# No other process should write to that disk meanwhile.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
source "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"

runs=3 mib=300 warm='' partitions=6 before=''
while getopts r:m:w:p:b: option; do
  case $option in
    r) runs=$OPTARG ;;
    m) mib=$OPTARG ;;
    w) warm=$OPTARG ;;
    p) partitions=$OPTARG ;;
    b) before=$OPTARG ;;
    *) exit 2 ;;
  esac
done
shift $((OPTIND - 1))
cases=("$@")
((${#cases[@]})) || cases=(large-1k large-100 default-1k default-100 synced-1k ack ack-synced rate rate-synced consume spread clients tls)

"$takhin" version >/dev/null # builds if necessary
kafka_jars
compile Acknowledged

# create SIDE TOPIC PARTITIONS [CONFIG]: uses Kafka's tool for both sides.
create() {
  local -n bootstrap=$1_bootstrap
  (kafka_class org.apache.kafka.tools.TopicCommand --bootstrap-server "$bootstrap" --create --topic "$2" --partitions "$3" \
    --replication-factor 3 ${4:+--config "$4"}) >/dev/null
}

start_both() {
  if [[ $before ]]; then
    takhin=$before start_takhin 28000
    kafka_pids=("${takhin_pids[@]}") kafka_bootstrap=$takhin_bootstrap
    "$before" wait ready --timeout 180s >/dev/null || die "$before did not become ready"
  else
    start_kafka 28000
  fi
  start_takhin 27000
  "$takhin" wait ready --timeout 180s >/dev/null || { tail -n 5 "$bench_dir"/log? >&2; die "takhin did not become ready"; }
  local deadline=$((SECONDS + 120))
  until create kafka ready 1 2>"$bench_dir/ready.log"; do
    ((SECONDS < deadline)) || { tail -n 2 "$bench_dir/ready.log" >&2; die "Kafka did not become ready within 120 s"; }
  done
  fill_page_cache
}

stop_both() {
  stop_clusters
  rm -rf "$bench_dir"/kafka? "$bench_dir"/n*-?
}

# consume SIDE TOPIC RECORDS: prints MB/s, without joining the group, and CPU ms per MB
consume() {
  local -n bootstrap=$1_bootstrap pids=$1_pids
  local cpu
  cpu=$(cpu_of "${pids[@]}")
  kafka_class -Xmx512m org.apache.kafka.tools.ConsumerPerformance --bootstrap-server "$bootstrap" --topic "$2" --num-records "$3" --hide-header \
    2>>"$bench_dir/load.log" | tail -n 1 | awk -F', *' '{print $9, $3}' >"$bench_dir/read"
  awk -v cpu="$(($(cpu_of "${pids[@]}") - cpu))" '{printf "%s %.1f\n", $1, cpu / $2}' "$bench_dir/read"
}

# measure SIDE CASE RUN: the figures of one run; the first run is a warm-up
measure() {
  local side=$1 case=$2 topic=$2-$3 mib=$mib partitions=$partitions flush='' size=1024 batch=(batch.size=65536 linger.ms=5)
  (($3)) || mib=${warm:-$mib}
  [[ $case == *synced* && $side == kafka ]] && flush=flush.messages=1
  [[ $case == ack* || $case == rate* ]] && partitions=1
  create "$side" "$topic" "$partitions" $flush
  case $case in
    ack* | rate*)
      (($3)) || [[ ! $warm ]] || produce "$side" "$topic" "$size" "$warm" "${batch[@]}" >/dev/null
      if [[ $case == ack* ]]; then
        acknowledge "$side" "$topic" 5000 1024
      else
        acknowledge "$side" "$topic" 20000 100 1000
      fi
      ;;
    consume)
      produce "$side" "$topic" "$size" "$mib" "${batch[@]}" >/dev/null
      consume "$side" "$topic" $((mib * 1024))
      ;;
    *)
      [[ $case == *-100 ]] && size=100
      [[ $case == default-* ]] && batch=()
      produce "$side" "$topic" "$size" "$mib" "${batch[@]}"
      ;;
  esac
}

other=kafka
[[ ! $before ]] || other=before
for case in "${cases[@]}"; do
  if [[ $case == spread || $case == clients || $case == tls ]]; then
    "$bench_root/bench/$case.sh" -r "$runs" -m "$mib"
    continue
  fi
  case $case in
    large-1k | large-100 | default-1k | default-100 | synced-1k) heads=(MB/s CPU_ms/MB written/byte resident_MiB) ;;
    ack | ack-synced | rate | rate-synced) heads=(p50_us p99_us) ;;
    consume) heads=(MB/s CPU_ms/MB) ;;
    *) die "unknown case $case" ;;
  esac
  printf '%-12s %-6s %s\n' "$case" '' "${heads[*]}"
  start_both
  for ((run = 0; run <= runs; run++)); do
    for side in kafka takhin; do
      measure $side "$case" $run >"$bench_dir/$side"
      ((run == 0)) || printf '%-12s %-6s %s\n' "" "${side/kafka/$other}" "$(<"$bench_dir/$side")"
    done
    ((run == 0)) || paste -d ' ' "$bench_dir/takhin" "$bench_dir/kafka" |
      awk '{for (i = 1; i <= NF / 2; i++) printf "%.3f%s", $i / $(i + NF / 2), i < NF / 2 ? " " : "\n"}' >>"$bench_dir/ratios-$case"
  done
  printf '%-12s %-6s' "" ratio
  for ((column = 1; column <= ${#heads[@]}; column++)); do
    printf ' %s' "$(cut -d ' ' -f $column "$bench_dir/ratios-$case" | median)"
  done
  printf '\n'
  stop_both
done
