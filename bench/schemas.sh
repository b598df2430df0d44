#!/usr/bin/env bash
# The schema registry of a Raft cluster of one node: its start, a lookup, and what the validation of topics costs producers.
#   schemas.sh [SCHEMAS] [ROUNDS]     default: 20,000 schemas; medians of 9 alternating rounds after 3 to warm up
# Needs kcat, and free ports from 17100 to 17102.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
export LC_ALL=C TAKHIN_QUIET=1 TAKHIN_SCHEMA_REGISTRY_LISTEN=127.0.0.1:17101 TAKHIN_PROBES_LISTEN=127.0.0.1:17102

schemas=${1:-20000} rounds=${2:-9}
command -v kcat >/dev/null || die "kcat is not installed: apt-get install kcat"
java=${JAVA25_HOME:-${JAVA_HOME:-/usr}}/bin/java
registry=http://$TAKHIN_SCHEMA_REGISTRY_LISTEN
start() { start_daemon --id 1 --raft 127.0.0.1:17100 --initial-voters 1@127.0.0.1:17100; }
median() { sort -g "$1" | awk '{v[NR]=$1} END{print NR % 2 ? v[(NR+1)/2] : (v[NR/2] + v[NR/2+1]) / 2}'; }

"$takhin" version >/dev/null # builds if necessary
start
"$java" "$bench_root/bench/Schemas.java" register "$registry" "$schemas"
for _ in 1 2 3; do
  stop_daemon
  start
  t0=$(now_ms)
  curl -fs "$registry/schemas/ids/$schemas" >/dev/null || die "the registry lacks its last schema"
  echo $(($(now_ms) - t0)) >>"$bench_dir/start"
done
echo "from the ready line to the last schema: $(median "$bench_dir/start") ms (of $(paste -sd' ' "$bench_dir/start"))"
"$java" "$bench_root/bench/Schemas.java" look-up "$registry" "$schemas" "http://$TAKHIN_PROBES_LISTEN/readyz"

kafka=$("$takhin" cluster info -o json | sed -n 's/.*"kafka": *"\([^"]*\)".*/\1/p' | head -n 1)
demands=(none id decode)
for demand in "${demands[@]}"; do
  "$takhin" topic create "$demand" --partitions 3 -c "schema.validation.value=$demand" >/dev/null
  "$takhin" schema register "$demand-value" - --type avro <<<'"string"' >/dev/null
done

printf '%-7s %-6s %-8s %8s %8s %12s %9s\n' bytes codec demand ms "÷ none" node_cpu_ms "÷ none"
for case in 1000:none 100:none 1000:lz4; do
  bytes=${case%:*} codec=${case#*:} records=$((${case%:*} < 1000 ? 1000000 : 200000))
  # A quarter of each record is random, so it compresses about as well as JSON. No byte of a record is the delimiter.
  "$takhin" topic create input >/dev/null
  { base64 -w $((bytes / 4)) /dev/urandom || true; } | awk -v n="$records" -v bytes="$bytes" '
    { line = ""; for (at = 1; at <= bytes / 4; at += 25) line = line sprintf("%-75s", "field " at ":") substr($0, at, 25); print line } NR == n { exit }' |
    "$takhin" produce input --value-schema id-value --timeout 600s
  "$takhin" consume input --to end -f '%v\t' >"$bench_dir/records"
  "$takhin" topic delete input --yes >/dev/null
  rm -f "$bench_dir"/{time,cpu}.*
  for ((round = -2; round <= rounds; round++)); do
    for i in 0 1 2; do
      demand=${demands[(i + round + 3) % 3]}
      t0=$(now_ms) cpu0=$(cpu_ms "$daemon")
      kcat -b "$kafka" -P -t "$demand" -z "$codec" -D '\t' -X enable.idempotence=true -l "$bench_dir/records"
      if ((round > 0)); then
        echo $(($(now_ms) - t0)) >>"$bench_dir/time.$demand"
        echo $(($(cpu_ms "$daemon") - cpu0)) >>"$bench_dir/cpu.$demand"
      fi
      "$takhin" topic trim "$demand" --to end --yes >/dev/null
    done
  done
  for demand in "${demands[@]}"; do
    awk -v bytes="$bytes" -v codec="$codec" -v demand="$demand" \
      -v ms="$(median "$bench_dir/time.$demand")" -v ms0="$(median "$bench_dir/time.none")" \
      -v cpu="$(median "$bench_dir/cpu.$demand")" -v cpu0="$(median "$bench_dir/cpu.none")" \
      'BEGIN { printf "%-7s %-6s %-8s %8d %7.2f %12d %8.2f\n", bytes, codec, demand, ms, ms / ms0, cpu, cpu / cpu0 }'
  done
done
