#!/usr/bin/env bash
# What resting partitions cost three nodes of takhin, and three of Kafka. Each partition has one record. Prints a Markdown table with a column for each run.
#   partitions.sh [-o] [-k PARTITIONS] [PARTITIONS...]     default: 10 1000 10000 100000; the last needs 1 GB of heap for each node, and 10 GB of disk
#   -k PARTITIONS     Kafka runs up to this number (default: 10000). With more it needs more descriptors and mappings than Linux allows by default
#   -o                also times a backup, its restore and the joining of a fourth node
#   IDLE_SECONDS      how long the idle nodes are observed (default: 60)
# A Kafka node counts as ready when it answers a request for metadata. Its clients may have to wait longer, for the leaders of their partitions.
# Throughput is that of kcat in the fourth round of 200 MiB after a start, when Kafka is not warm yet: compare it within one side only.
set -euo pipefail
shopt -s inherit_errexit
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
source "$bench_root/bench/cluster.sh"

kafka_max=10000 operations=''
while getopts ok: option; do
  case $option in
    o) operations=yes ;;
    k) kafka_max=$OPTARG ;;
    *) exit 2 ;;
  esac
done
shift $((OPTIND - 1))
(($#)) || set -- 10 1000 10000 100000
port=${BENCH_PORT:-27400} idle=${IDLE_SECONDS:-60} mib=200
command -v kcat >/dev/null || die 'kcat is needed: apt-get install kcat'
"$takhin" version >/dev/null # builds if necessary
kafka_jars
compile ManyPartitions
head -c $((mib * 786432)) /dev/urandom | base64 -w 1024 >"$bench_dir/1k"

# The functions below use $side, and the variables $bootstrap and $pids, which refer to those of that side.
client() { (kafka_class -XX:TieredStopAtLevel=1 -cp "$bench_dir/classes:$kafka_lib/*" ManyPartitions "$bootstrap" "$@") 2>>"$bench_dir/client.log"; }

# timed COMMAND...: prints its duration in seconds.
timed() {
  local start
  start=$(now_ms)
  "$@" >>"$bench_dir/out" 2>>"$bench_dir/client.log" || { tail -n 5 "$bench_dir/client.log" >&2; die "failed: $*"; }
  awk -v ms=$(($(now_ms) - start)) 'BEGIN{printf "%.1f", ms / 1000}'
}

# note ROW VALUE
declare -A cells
rows=() columns=()
note() {
  [[ $2 ]] || die "no value for '$1'"
  [[ ${cells[$1]:-} ]] || rows+=("$1")
  cells[$1]=row cells[$1,${columns[-1]}]=$2
  printf '%s: %s: %s\n' "${columns[-1]}" "$1" "$2" >&2
}

all_ready() {
  local id deadline=$((SECONDS + 900))
  for id in 1 2 3; do
    if [[ $side == takhin ]]; then
      "$takhin" wait ready --bootstrap 127.0.0.1:$((port + 20 + id)) --timeout 900s || return
    else
      until kcat -L -b 127.0.0.1:$((port + id)) -t warm -m 1 -X allow.auto.create.topics=false >/dev/null 2>&1; do
        ((SECONDS < deadline)) || return
        sleep 0.2
      done
    fi
  done
}

# restart SIGNAL: stops all nodes, starts them again, and notes the seconds from then until all are ready.
restart() {
  local pid
  kill "-$1" "${pids[@]}" 2>/dev/null || true # one may be dead already
  for pid in "${pids[@]}"; do tail --pid="$pid" -s 0.1 -f /dev/null; done
  "start_$side" "$port"
  note "ready after SIG$1, s" "$(timed all_ready)"
}

measure_idle() {
  local before node=${pids[1]}
  sleep 20
  before=$(cpu_of "${pids[@]}")
  sleep "$idle"
  note 'CPU time of an idle node, % of a core' "$(awk -v ms=$(($(cpu_of "${pids[@]}") - before)) -v s="$idle" 'BEGIN{printf "%.1f", ms / 30 / s}')"
  note 'live heap, MiB' "$("${java%/*}/jcmd" "$node" GC.class_histogram | awk '/^Total/{printf "%d", $3 / 1048576}')"
  note descriptors "$(find "/proc/$node/fd" -mindepth 1 | wc -l)"
  note mappings "$(wc -l <"/proc/$node/maps")"
}

write() { kcat -P -b "$bootstrap" -t warm -l "$bench_dir/1k" -X acks=all -X enable.idempotence=true -X batch.size=65536 -X linger.ms=5; }

measure_commands() {
  note '`topic list`, s' "$(timed "$takhin" topic list)"
  note '`health`, s' "$(timed "$takhin" health)"
  note '`top --once`, with its interval of 1 s' "$(timed "$takhin" top --once --interval 1s)"
  "$takhin" completion bash >"$bench_dir/completion.bash"
  note 'the first TAB completion of a topic, s' "$( (timed complete_topic) || echo 'offers nothing')"
}

complete_topic() (
  set +eu
  export XDG_CACHE_HOME=$bench_dir/cache-$partitions
  # shellcheck source=/dev/null
  source "$bench_dir/completion.bash"
  COMP_WORDS=("$takhin" topic describe many-) COMP_CWORD=3
  COMP_LINE=${COMP_WORDS[*]} COMP_POINT=${#COMP_LINE}
  _takhin "$takhin" many- describe
  [[ ${COMPREPLY[0]-} == many-* ]]
)

add_node() {
  "$takhin" serve --id 4 --data-dir "$bench_dir/n$port-4" --raft 127.0.0.1:$((port + 4)) --kafka 127.0.0.1:$((port + 14)) \
    --admin 127.0.0.1:$((port + 24)) >>"$bench_dir/out" 2>>"$bench_dir/log4" &
  takhin_pids[4]=$!
  disown
  note '`add-voter` of a fourth node, s' "$(timed "$takhin" add-voter 4 127.0.0.1:$((port + 4)) --timeout 1h)"
}

measure_operations() {
  local backup=$bench_dir/n$port-backup
  "$takhin" topic delete warm --yes >/dev/null
  note '`backup create`, s' "$(timed "$takhin" backup create "$backup" --timeout 1h)"
  add_node
  stop_clusters
  note '`backup restore`, s' "$(timed "$takhin" backup restore "$backup" --id 1 --data-dir "$backup-restored" --raft 127.0.0.1:$((port + 1)))"
}

# run SIDE PARTITIONS
run() {
  local side=$1 partitions=$2
  local -n bootstrap=$1_bootstrap pids=$1_pids
  columns+=("${side/kafka/Kafka}, $partitions")
  "start_$side" "$port"
  timed all_ready >/dev/null
  note 'create them, s' "$(timed client create "$partitions")"
  note 'write the first record to each, s' "$(timed client fill "$partitions")"
  restart TERM
  measure_idle
  [[ $side == kafka ]] || measure_commands
  note 'write to a resting partition: p50 and p99, ms' "$(client write "$partitions")"
  note 'read from a resting partition: p50 and p99, ms' "$(client read "$partitions")"
  for _ in 1 2 3; do write; done
  note 'throughput to 6 other partitions, MB/s' "$(timed write | awk -v mib=$mib '{printf "%d", mib / $1}')"
  note 'gap after a killed leader, s' "$(client gap "$partitions" "${pids[@]}")"
  restart KILL
  [[ $side == kafka || ! $operations ]] || measure_operations
  stop_clusters
  rm -rf "$bench_dir"/n"$port"-* "$bench_dir"/kafka?
}

for partitions in "$@"; do run takhin "$partitions"; done
for partitions in "$@"; do ((partitions > kafka_max)) || run kafka "$partitions"; done

printf '| |%s\n|---|%s\n' "$(printf ' %s |' "${columns[@]}")" "$(printf -- '---|%.0s' "${columns[@]}")"
for row in "${rows[@]}"; do
  printf '| %s |' "$row"
  for column in "${columns[@]}"; do printf ' %s |' "${cells[$row,$column]:-}"; done
  printf '\n'
done
