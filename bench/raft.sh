#!/usr/bin/env bash
# Three new daemons on this machine: time until `takhin wait`, `topic create` and `produce` have got a record acknowledged, commit
# latency of a Kafka producer, and its longest pause when leadership is transferred and when the leader is killed.
#   raft.sh [SECONDS] [RATE] [PORT]     default: 60 s at 1000 records/s after 60 s of warm-up, ports from 27000
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
source "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"

seconds=${1:-60} rate=${2:-1000} port=${3:-27000}
"$takhin" version >/dev/null # builds if necessary
kafka_jars
mkdir "$bench_dir/classes"
"${java%/java}/javac" -d "$bench_dir/classes" -cp "$kafka_lib/*" "$bench_root/bench/RaftBench.java"

start=$(now_ms)
start_takhin "$port"
{
  "$takhin" wait ready --timeout 60s
  "$takhin" topic create first --partitions 1
  "$takhin" produce first <<<hello
} >>"$bench_dir/out" 2>>"$bench_dir/client.log" || { tail -n 5 "$bench_dir/client.log" >&2; die "no record was acknowledged"; }
printf '%-24s %s\n' first_ack_ms $(($(now_ms) - start))

coproc CLIENT {
  exec "$java" -Dlog4j2.configurationFile="$bench_root/bench/kafka/log4j2.properties" -cp "$bench_dir/classes:$kafka_lib/*" \
    RaftBench "$takhin_bootstrap" "$seconds" "$rate" 2>>"$bench_dir/client.log"
}
client=$CLIENT_PID
while read -r name value <&"${CLIENT[0]}"; do
  case $name in
    transfer)
      to=$((value % 3 + 1))
      { sleep 1; "$takhin" leader transfer $to --timeout 30s >>"$bench_dir/out" 2>>"$bench_dir/transfer.log"; } &
      printf '\n' >&"${CLIENT[1]}"
      ;;
    kill)
      kill -9 "${takhin_pids[value]}"
      printf '\n' >&"${CLIENT[1]}"
      ;;
    *) printf '%-24s %s\n' "$name" "$value" ;;
  esac
done
wait "$client" || { tail -n 20 "$bench_dir"/{client,transfer}.log >&2; exit 1; }
