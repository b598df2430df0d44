#!/usr/bin/env bash
# Compares the speed of `takhin backup create` with a copy of the logs by cp and sync, alternately and on the same disk. As root, the page cache
# is emptied before each, so that both read from the disk.
#   backup.sh [MIB] [RUNS]     default: 3000 MiB in 6 topics, 3 runs
# The daemon runs in a heap of 512 MiB unless TAKHIN_JAVA_OPTS says otherwise. Prints a line per run, then the median of the ratios.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

export TAKHIN_JAVA_OPTS=${TAKHIN_JAVA_OPTS:--Xmx512m}
mib=${1:-3000} runs=${2:-3} topics=6

"$takhin" version >/dev/null # builds if necessary
start_daemon

# Lines of random bytes in base64, so that no part of the path can compress them.
for ((topic = 1; topic <= topics; topic++)); do
  "$takhin" topic create "backup-$topic" --partitions 1 >/dev/null
  { head -c "$((mib * 1024 * 1024 / topics * 3 / 4))" /dev/urandom | base64 -w 999; } |
    "$takhin" produce "backup-$topic" 2>>"$bench_dir/produce.log" || die "$(tail "$bench_dir/produce.log")"
done
bytes=$(du -sb "$bench_dir/node/logs" | cut -f1)

copy() { cp -r "$bench_dir/node/logs" "$bench_dir/copy" && sync; }
save() { "$takhin" backup create "$bench_dir/backup" >/dev/null 2>"$bench_dir/save.log" || die "$(tail "$bench_dir/save.log")"; }

# Runs a step and prints its duration in ms. The command's own files are read before.
timed() {
  sync
  [[ ! -w /proc/sys/vm/drop_caches ]] || echo 3 >/proc/sys/vm/drop_caches
  "$takhin" topic list >/dev/null
  local start
  start=$(now_ms)
  "$@" || die "$1 has failed"
  printf '%s\n' "$(($(now_ms) - start))"
}

mbps() { awk -v b="$bytes" -v ms="$1" 'BEGIN{printf "%.0f", b / 1e3 / ms}'; }

save # The first one after a start takes longer, because the node verifies all records.
printf '%-4s %10s %10s %6s %17s %9s\n' run copy_MB/s save_MB/s ratio daemon_cpu_ms/MB peak_MiB
for ((run = 1; run <= runs; run++)); do
  rm -rf "$bench_dir/backup"
  copied=$(timed copy)
  rm -rf "$bench_dir/copy"
  cpu=$(cpu_ms "$daemon")
  saved=$(timed save)
  cpu=$(($(cpu_ms "$daemon") - cpu))
  ratio=$(awk -v c="$copied" -v s="$saved" 'BEGIN{printf "%.2f", c / s}')
  echo "$ratio" >>"$bench_dir/ratios"
  printf '%-4s %10s %10s %6s %17s %9s\n' "$run" "$(mbps "$copied")" "$(mbps "$saved")" "$ratio" \
    "$(awk -v c="$cpu" -v b="$bytes" 'BEGIN{printf "%.1f", c / (b / 1e6)}')" "$(($(peak_kib "$daemon") / 1024))"
done
printf 'median of the ratios: %s\n' "$(sort -g "$bench_dir/ratios" | awk '{v[NR]=$1} END{print v[int((NR + 1) / 2)]}')"
