#!/usr/bin/env bash
# Compares how fast `takhin add-voter` copies all records to a third node with `cp` and a sync. Both read the records from the disk.
#   copy.sh [-r ROUNDS] [-m MIB] [-g GROUPS]    default: 5 rounds, 10240 MiB, one data group; GROUPS as in compare.sh
# The time is that of the whole command, without a limit on the bandwidth. Needs three times MIB of disk.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
source "$bench_root/bench/cluster.sh"

rounds=5 mib=10240 groups=(1)
while getopts r:m:g: option; do
  case $option in
    r) rounds=$OPTARG ;;
    m) mib=$OPTARG ;;
    g) IFS=, read -ra groups <<<"$OPTARG" ;;
    *) exit 2 ;;
  esac
done
"$takhin" version >/dev/null # builds if necessary
kafka_jars
compile Writes
export TAKHIN_RAFT_COPY_BYTES_PER_SECOND=0B
node_ids=(1 2)

quietly() { "$takhin" "$@" >"$bench_dir/command.log" 2>&1 || die "takhin $*: $(tail -n 3 "$bench_dir/command.log")"; }

# speed COMMAND...: prints MB/s.
speed() {
  local start
  sync
  evict "$bench_dir"/n27000-?/logs
  fill_page_cache
  start=$(now_ms)
  "$@"
  echo $((mib * 1000 / ($(now_ms) - start)))
}

copy_files() {
  cp -r --reflink=never "$bench_dir/n27000-1/logs" "$bench_dir/new"
  sync
}

for count in "${groups[@]}"; do
  use_groups "$count"
  start_takhin 27000
  TAKHIN_BOOTSTRAP=127.0.0.1:27021
  quietly wait in-sync --timeout 3m
  quietly topic create records --partitions 6
  (kafka_class -Xmx512m -cp "$bench_dir/classes:$kafka_lib/*" Writes "$takhin_bootstrap" records "$mib" large)
  rm -f "$bench_dir"/figures-*
  for ((id = 3; id < 3 + rounds; id++)); do
    speed copy_files >>"$bench_dir/figures-cp"
    rm -r "$bench_dir/new"
    "$takhin" serve --id $id --data-dir "$bench_dir/new" --raft 127.0.0.1:27003 --kafka 127.0.0.1:27013 --admin 127.0.0.1:27023 &>>"$bench_dir/log3" &
    takhin_pids[3]=$!
    disown
    sleep 2 # until it waits to be added
    speed quietly add-voter $id 127.0.0.1:27003 --yes --timeout 1h >>"$bench_dir/figures-takhin"
    (($(du -sm "$bench_dir/new/logs" | cut -f 1) >= mib)) || die "node $id lacks records"
    ((id > 3)) || quietly cluster verify --timeout 1h
    quietly remove-server $id --yes --timeout 5m
    kill -9 "${takhin_pids[3]}" 2>/dev/null || true
    timeout 30 tail --pid="${takhin_pids[3]}" -s 0.1 -f /dev/null
    rm -r "$bench_dir/new"
    echo "cp $(tail -n 1 "$bench_dir/figures-cp") MB/s, takhin$count $(tail -n 1 "$bench_dir/figures-takhin") MB/s"
  done
  ratios "$bench_dir/figures-takhin" "$bench_dir/figures-cp" >"$bench_dir/ratios"
  summarise "copy cp$count" "$bench_dir/figures-cp"
  summarise "copy takhin$count" "$bench_dir/figures-takhin"
  summarise "copy takhin$count/cp$count" "$bench_dir/ratios"
  stop_clusters
  rm -r "$bench_dir"/n27000-?
done
