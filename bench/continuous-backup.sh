#!/usr/bin/env bash
# What a continuous backup costs under a steady load: CPU time, and the time until records are acknowledged.
#   continuous-backup.sh [STORE] [ROUNDS] [MB_PER_SECOND] [PORT]     default: memory, 26 rounds of 40 s, 25 MB/s (20.5 GB), ports from 27000
# Two clusters of three nodes get the load in turn: 30 s the one with a backup, 10 s the one without. STORE is one of:
#   memory   a directory in /dev/shm, in place of a store on another machine; records are deleted there after a minute
#   disk     a directory on the disk of the nodes, whose syncs then compete with theirs
#   a URL    for instance s3://bucket/prefix?endpoint=http://127.0.0.1:9000
# With TAKHIN_BACKUP_KEY_FILE the backup is encrypted.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
source "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"

url=${1:-memory} rounds=${2:-26} speed=${3:-25} port=${4:-27000}
"$takhin" version >/dev/null # builds if necessary
kafka_jars
compile Alternating
memory=$(mktemp -d /dev/shm/takhin-bench.XXXXXX)
others=()
trap 'takhin_pids+=("${others[@]}"); end_clusters; rm -rf "$memory"' EXIT
mkdir "$bench_dir/store"
case $url in
memory) url=file://$memory ;;
disk) url=file://$bench_dir/store ;;
esac

start() { # PORT URL
  TAKHIN_BACKUP_URL=$2 TAKHIN_STORAGE_RETENTION_CHECK_INTERVAL=10s start_takhin "$1"
  "$takhin" wait ready --timeout 2m -q >/dev/null
  "$takhin" topic create load --partitions 6 -c segment.bytes=$((64 << 20)) -c retention.bytes=$((64 << 20)) >/dev/null
}

# The CPU time of each node's backup threads, in ms: a line for each node.
backup_ms() {
  local pid
  for pid in "${takhin_pids[@]}"; do
    { cat /proc/"$pid"/task/*/stat 2>/dev/null || true; } | awk '/\(takhin-backup/{sub(/.*\) /, ""); ms += ($12 + $13) * 10} END{print ms + 0}'
  done
}

start "$port" ''
others=("${takhin_pids[@]}") without=$takhin_bootstrap
start $((port + 100)) "$url"

mkfifo "$bench_dir/lines"
kafka_class -Xms1g -Xmx1g -cp "$bench_dir/classes:$kafka_lib/*" Alternating load "$speed" "$rounds" \
  'with a backup' "$takhin_bootstrap" "${takhin_pids[*]}" 'without' "$without" "${others[*]}" >"$bench_dir/lines" 2>"$bench_dir/load.log" &
others+=($!)
exec 3<"$bench_dir/lines"
read -ru 3 || die "the load generator failed: $(tail "$bench_dir/load.log")"
before=$(backup_ms)
until read -ru 3 -t 10 line; do
  (($? > 128)) || die "the load generator failed: $(tail "$bench_dir/load.log")"
  find "$memory" -path '*/records/*' -type f -mmin +3 -delete
done
echo "$line"
cat <&3
paste <(echo "$before") <(backup_ms) |
  awk -v seconds=$((rounds * 30)) '{ printf "backup threads of node %d, %% of a core: %.1f\n", NR, ($2 - $1) / seconds / 10 }'
"$takhin" backup status
