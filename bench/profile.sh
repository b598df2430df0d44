#!/usr/bin/env bash
# Measures the cost of records on each of three nodes at maximum throughput.
#   profile.sh [-m MIB] [-s BYTES]      default: 600 MiB of 1 KiB records, after a warm-up of the same size; batches of 64 KiB, 6 partitions
# Prints for each node: CPU per MB; bytes of objects allocated per record; bytes copied to and from the kernel, files and sockets, per byte
# of records; syncs and Raft entries per second. Then prints bytes on disk per byte and replica. Needs jq.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
source "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"

mib=600 size=1024
while getopts m:s: option; do
  case $option in
    m) mib=$OPTARG ;;
    s) size=$OPTARG ;;
    *) exit 2 ;;
  esac
done
bytes=$((mib * 1048576)) records=$((mib * 1048576 / size))

"$takhin" version >/dev/null # builds if necessary
kafka_jars
start_takhin 27000
"$takhin" wait ready --timeout 180s >/dev/null
"$takhin" topic create records --partitions 6 >/dev/null

load() { load_tool "$takhin_bootstrap" records "$records" "$size" acks=all batch.size=65536 linger.ms=5 >/dev/null; }
jcmd() { "${java%/java}/jcmd" "$@" >>"$bench_dir/jcmd.log"; }
copied() { awk '/^[rw]char/ {sum += $2} END {printf "%.0f", sum}' "/proc/$1/io"; }
applied() { curl -sf "http://127.0.0.1:$((27020 + $1))/metrics" | awk '/^takhin_raft_applied_index.*data/ {sum += $2} END {printf "%.0f", sum}'; }

load
declare -a cpu copied entries
for id in 1 2 3; do
  jcmd "${takhin_pids[id]}" JFR.start name=profile settings=none +jdk.FileForce#enabled=true +jdk.FileForce#threshold=0ms \
    +jdk.ThreadAllocationStatistics#enabled=true +jdk.ThreadAllocationStatistics#period=everyChunk
  cpu[id]=$(cpu_ms "${takhin_pids[id]}") copied[id]=$(copied "${takhin_pids[id]}") entries[id]=$(applied $id)
done
on_disk=$(written)
start=$(now_ms)
load
ms=$(($(now_ms) - start))
leader=$("$takhin" leader show | awk '/^data/ {print $2}')
printf '%-10s %9s %12s %12s %8s %10s\n' node CPU_ms/MB alloc/record copied/byte syncs/s entries/s
for id in 1 2 3; do
  pid=${takhin_pids[id]}
  cpu[id]=$(($(cpu_ms "$pid") - cpu[id])) copied[id]=$(($(copied "$pid") - copied[id])) entries[id]=$(($(applied $id) - entries[id]))
  jcmd "$pid" JFR.stop name=profile filename="$bench_dir/$id.jfr"
  syncs=$("${java%/java}/jfr" summary "$bench_dir/$id.jfr" | awk '$1 == "jdk.FileForce" {print $2}')
  # Each thread reports its total at the start and at the end of the recording. Sampled allocations would include the warm-up.
  allocated=$("${java%/java}/jfr" print --json --events ThreadAllocationStatistics "$bench_dir/$id.jfr" |
    jq '[.recording.events[].values] | group_by(.thread.javaThreadId) | map(map(.allocated) | max - min) | add')
  awk -v node="$id $([[ $id == "$leader" ]] && echo leader || echo follower)" -v cpu="${cpu[id]}" -v mib="$mib" -v allocated="$allocated" -v records="$records" \
    -v copied="${copied[id]}" -v bytes="$bytes" -v syncs="$syncs" -v entries="${entries[id]}" -v ms="$ms" 'BEGIN {
      printf "%-10s %9.1f %12d %12.2f %8d %10d\n", node, cpu / mib, allocated / records, copied / bytes, syncs * 1000 / ms, entries * 1000 / ms }'
done
awk -v written=$(($(written) - on_disk)) -v bytes="$bytes" 'BEGIN {printf "on the disk: %.2f bytes per byte and replica\n", written / bytes / 3}'
