#!/usr/bin/env bash
# The cost of TLS: two clusters of three nodes on this machine, one without TLS and one with it, measured alternately in one run.
#   tls.sh [-r RUNS] [-m MIB] [-a RECORDS]     default: 5 runs of 200 MiB and of 1500 records that are acknowledged one at a time, after a warm-up
#   none      no TLS
#   nodes     TLS 1.3 between the nodes, plain connections of clients
#   clients   TLS 1.3 between the nodes and for clients
# Records of 1 KiB, acks=all, batches of 64 KiB, 6 partitions. Prints a line per run, then the medians, and their ratios to "none". Starts no further run after 5 minutes.
set -euo pipefail
shopt -s inherit_errexit
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
source "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"

runs=5 mib=200 records=1500
while getopts r:m:a: option; do
  case $option in
    r) runs=$OPTARG ;;
    m) mib=$OPTARG ;;
    a) records=$OPTARG ;;
    *) exit 2 ;;
  esac
done

"$takhin" version >/dev/null # builds if necessary
kafka_jars
compile Acknowledged
SECONDS=0 # without the build

# start PORT [OPTION...]: starts a cluster and waits for it
start() {
  start_takhin "$@"
  "$takhin" wait ready --timeout 180s >/dev/null || { tail -n 5 "$bench_dir"/log? >&2; die "takhin did not become ready"; }
}

start 27000
none_pids=("${takhin_pids[@]}") none_bootstrap=$takhin_bootstrap none_admin=$TAKHIN_BOOTSTRAP none_client=()
kafka_pids=("${none_pids[@]}") # stopped at the end, with the second cluster

"$takhin" security new-cluster >"$bench_dir/cluster.pem"
for id in 1 2 3; do
  printf 'kafka: {listeners: {tls: {listen: "127.0.0.1:%d", protocol: ssl}}}\n' $((28030 + id)) >"$bench_dir/tls$id.yaml"
done
start 28000 --cluster-key-file "$bench_dir/cluster.pem" --config "$bench_dir/tls@.yaml"
# The first leader installs the CA soon after the nodes are ready.
for ((tries = 0; tries < 60; tries++)); do
  "$takhin" security ca >"$bench_dir/ca.pem" 2>/dev/null && break
  sleep 0.5
done
[[ -s $bench_dir/ca.pem ]] || die "the cluster has no certificate authority"
# shellcheck disable=SC2034 # produce and acknowledge read them by name
nodes_pids=("${takhin_pids[@]}") nodes_bootstrap=$takhin_bootstrap nodes_admin=$TAKHIN_BOOTSTRAP nodes_client=()
# shellcheck disable=SC2034
clients_pids=("${takhin_pids[@]}") clients_bootstrap=127.0.0.1:28031,127.0.0.1:28032,127.0.0.1:28033 clients_admin=$TAKHIN_BOOTSTRAP \
  clients_client=(security.protocol=SSL ssl.truststore.type=PEM "ssl.truststore.location=$bench_dir/ca.pem")
fill_page_cache

# measure SIDE RUN: MB/s, CPU ms per MB of the nodes, median and 99th percentile until a record is acknowledged
measure() {
  local -n admin=$1_admin client=$1_client
  local load latency
  TAKHIN_BOOTSTRAP=$admin "$takhin" topic create "$1-$2" --partitions 6 >/dev/null
  load=$(produce "$1" "$1-$2" 1024 "$mib" batch.size=65536 linger.ms=5 "${client[@]}" | cut -d ' ' -f 1,2)
  latency=$(acknowledge "$1" "$1-$2" "$records" 1024 "${client[@]}")
  echo "$load $latency"
}

printf '%-8s %8s %10s %8s %8s\n' TLS MB/s CPU_ms/MB p50_us p99_us
measure none warm >/dev/null # the other cluster gets two warm-ups as well
for ((run = 0; run <= runs && (run < 2 || SECONDS < 300); run++)); do
  for side in none nodes clients; do
    line=$(measure $side $run)
    ((run > 0)) || continue
    # shellcheck disable=SC2086 # four figures
    printf '%-8s %8s %10s %8s %8s\n' $side $line
    echo "$line" >>"$bench_dir/$side"
  done
done
for side in none nodes clients; do
  for column in 1 2 3 4; do cut -d ' ' -f $column "$bench_dir/$side" | median; done | paste -sd ' ' >"$bench_dir/$side-median"
  paste -d ' ' "$bench_dir/$side-median" "$bench_dir/none-median" | awk -v side=$side '{
    printf "median %-8s %.1f MB/s (%.2f)  %.1f CPU ms/MB (%.2f)  p50 %d us (%.2f)  p99 %d us (%.2f)\n",
      side, $1, $1 / $5, $2, $2 / $6, $3, $3 / $7, $4, $4 / $8 }'
done
