#!/usr/bin/env bash
# Compares three warm nodes of takhin with three warm nodes of Apache Kafka on this machine. The clusters take turns.
#   compare.sh [OPTION...] [CASE...]    default: all cases
#   -r ROUNDS -m MIB -p PARTITIONS -n NODES    default: 5 rounds of 300 MiB, 6 partitions, 3 nodes
#   -g GROUPS   the numbers of data groups, such as 1,3, with a cluster for each. More than one also selects G1
#   -w SECONDS  ends the warm-up of each case after this time. The first case gets three times as long, because it also warms the code that all share
#   -s          ShortestPath.java takes turns too, in the cases capacity, java, large-1k and keyed:disks
#   -b TAKHIN   another version of takhin takes the place of Kafka, except in the cases spread, clients and tls
# Cases: large-1k large-100      kcat with acks=all and idempotence, batches of 64 KiB, records of 1 KiB and 100 B
#        default-1k default-100  the same with batches of 16 KiB, the default of Kafka's producer
#        java                    large-1k by Kafka's producer
#        capacity                twice as much of large-1k by PreparedBatches.java, so that the nodes are the limit
#        keyed                   half as much by Kafka's producer with its default settings, and a key for each record
#        zstd                    large-1k, compressed
#        transaction             the median time of a transaction over three partitions with offsets, of one record, and their ratio
#        consume consume-one     kcat reads four times as much from the page cache; the same from one partition, and so over one connection
#        fan-out                 large-1k while three consumers read at the end of the log
#        ack rate                the median and the 99th percentile until a record is acknowledged: one at a time, and at 1000 per second
#        end-to-end              from sending a record of 1 KiB to reading it, at 1000 per second
#        cold-read               the same while kcat reads a backlog that is not in the page cache
#        trickle idle            CPU time of all nodes, in % of a core: at 200 records per second to 10 partitions, and without clients
#        outage                  all nodes are killed and started at 1000 records per second: the longest wait of a record. Ends the warmth
#        limits                  the limits of this machine: kcat against a sink that only acknowledges, and synced writes alone
#        spread clients tls      the scripts of these names
#        CASE:synced             Kafka also takes a turn as "synced", in which it flushes each batch of every topic, also of its coordinators
#        CASE:disks              the same, and every sync takes 2 ms longer
#        CASE:zones              the same, and a round trip between nodes takes 1 ms. Needs user namespaces, /dev/net/tun and iproute2
# In each case all clusters are warmed until three rounds in a row have lowered the cost of none by more than 5 %: the CPU time per MB, or the median latency.
# In the last two rounds, the JIT compilers must also have used less than 10 % of each cluster's CPU time, unless there were 30 rounds.
# Prints each cluster's first round and every warm round. The lines with "=" have the medians and ranges, also of the ratios of each round.
# The last line says how much CPU time the host withheld meanwhile: above a few per cent, latencies mean little.
# A MB has 1,048,576 bytes, as in Kafka's tools. Needs kcat, gcc and 50 GB of disk, to which no other process should write meanwhile.
set -euo pipefail
shopt -s inherit_errexit
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
source "$bench_root/bench/cluster.sh"
source "$bench_root/bench/cloud.sh"

arguments=("$@") rounds=5 mib=300 partitions=6 before='' shortest='' warm_seconds=1000000 warmed_cases=0 groups=($(($(nproc) < 4 ? 1 : 3)))
while getopts r:m:p:n:g:w:sb: option; do
  case $option in
    r) rounds=$OPTARG ;;
    m) mib=$OPTARG ;;
    p) partitions=$OPTARG ;;
    n) mapfile -t node_ids < <(seq "$OPTARG") ;;
    g) IFS=, read -ra groups <<<"$OPTARG" ;;
    w) warm_seconds=$OPTARG ;;
    s) shortest=yes ;;
    b) before=$OPTARG ;;
    *) exit 2 ;;
  esac
done
shift $((OPTIND - 1))
all=(java large-1k large-100 default-1k default-100 capacity keyed zstd transaction consume consume-one fan-out ack rate end-to-end cold-read trickle idle outage limits spread clients tls)
cases=("$@")
((${#cases[@]})) || cases=("${all[@]}")
for case in "${cases[@]}"; do [[ " ${all[*]} " == *" ${case%%:*} "* && $case =~ ^[^:]*(:synced|:disks|:zones)?$ ]] || die "unknown case $case"; done
command -v kcat >/dev/null || die 'kcat is needed: apt-get install kcat'

"$takhin" version >/dev/null # builds if necessary
kafka_jars
if [[ ${cases[*]} == *:zones* && ! ${BENCH_OWN_NETWORK:-} ]]; then
  cleanup
  BENCH_OWN_NETWORK=yes exec unshare --map-root-user --net "${BASH_SOURCE[0]}" "${arguments[@]}"
fi
compile Acknowledged Await EndToEnd Numbers PreparedBatches ShortestPath Topics Transactions WarmClient Writes
prepare_disks
# Lines of random text, which zstd reduces to three quarters.
head -c $((mib * 786432)) /dev/urandom | base64 -w 1024 >"$bench_dir/1k"
[[ ${cases[*]} != *-100* ]] || head -c $((mib * 786432)) /dev/urandom | base64 -w 100 >"$bench_dir/100"

# A side is a cluster, such as kafka or takhin3, or "synced", which is Kafka with another setting.
declare -A port=([kafka]=28000) bootstrap=() pids=()
clusters=() link_ports=(28011-28029)
[[ $before ]] || clusters=(kafka)
for count in "${groups[@]}"; do clusters+=(${before:+"before$count"} "takhin$count"); done
for side in "${clusters[@]/kafka/}" "${groups[@]/#/shortest}"; do
  [[ ! $side ]] || port[$side]=$((27000 + 30 * ${#port[@]})) link_ports+=("$((port[$side] + 1))-$((port[$side] + 9))")
done
[[ ! ${BENCH_OWN_NETWORK:-} ]] || prepare_links "${link_ports[@]}"

coproc warm { kafka_class -Xmx512m -cp "$bench_dir/classes:$kafka_lib/*" WarmClient 2>>"$bench_dir/load.log"; }
# Subshells can't use the descriptors of a coprocess, but copies of them.
exec {to_client}>&"${warm[1]}" {from_client}<&"${warm[0]}"

# client CLASS SIDE ARGUMENT...: runs a load generator in the warm JVM.
client() {
  local line=
  echo "$1 ${bootstrap[$2]} ${*:3}" >&"$to_client"
  while read -rt 900 -u "$from_client" line && [[ $line != 'done' && $line != failed ]]; do echo "$line"; done
  [[ $line == 'done' ]] || { tail -n 30 "$bench_dir/load.log" | grep -v $'^\tat ' >&2; die "$1 has failed on $2"; }
}

# admin SIDE ARGUMENT...: runs a command of takhin. The other sides have none.
admin() { [[ $1 != takhin* && $1 != before* ]] || "$takhin" --bootstrap "127.0.0.1:$((port[$1] + 21))" "${@:2}" >/dev/null 2>"$bench_dir/admin.log" || die "$1: $(tail -n 3 "$bench_dir/admin.log")"; }

start() { # SIDE
  local id
  takhin_pids=()
  case $1 in
    kafka)
      LD_PRELOAD=$slow_sync start_kafka "${port[kafka]}"
      bootstrap[kafka]=$kafka_bootstrap bootstrap[synced]=$kafka_bootstrap pids[kafka]=${kafka_pids[*]} pids[synced]=${kafka_pids[*]}
      return
      ;;
    shortest*)
      for id in 1 2 3; do
        LD_PRELOAD=$slow_sync kafka_class -Xmx256m -cp "$bench_dir/classes:$kafka_lib/*" ShortestPath $id "${port[$1]}" "${1#shortest}" "$bench_dir/$1" 2>>"$bench_dir/log$id" &
        takhin_pids[id]=$!
        disown
      done
      takhin_bootstrap=127.0.0.1:$((port[$1] + 1))
      sleep 2
      ;;
    *)
      use_groups "${1//[a-z]/}"
      LD_PRELOAD=$slow_sync takhin=$([[ $1 == before* ]] && echo "$before" || echo "$takhin") start_takhin "${port[$1]}"
      ;;
  esac
  bootstrap[$1]=$takhin_bootstrap pids[$1]=${takhin_pids[*]}
}

stop() { # SIDE...
  local side
  for side in "$@"; do
    read -ra takhin_pids <<<"${pids[$side]:-}"
    kafka_pids=() pids[$side]=''
    stop_clusters
  done
}
trap 'kill ${link_pid:-} "$warm_PID" 2>/dev/null || true; stop "${!pids[@]}"; cleanup' EXIT

# topic create|delete TOPIC: on all clusters. ShortestPath has every topic, and only appends to its files.
topic() {
  local side
  for side in "${clusters[@]}"; do client Topics "$side" "$1" "$2" "$partitions"; done
}
clear_topic() {
  topic delete "$1"
  find "$bench_dir" -path '*/shortest*/records*' -exec truncate -s 0 {} +
  sleep 3 # until the files are deleted
}

# The next functions take SIDE and CASE, which is also the name of the topic. kcat fails if a record is not acknowledged.
write() {
  local records=1k batch=65536 codec=none
  [[ $2 != *-100 ]] || records=100
  [[ $2 != default-* ]] || batch=16384
  [[ $2 != zstd ]] || codec=zstd
  kcat -P -b "${bootstrap[$1]}" -t "$2" -l "$bench_dir/$records" -X acks=all -X enable.idempotence=true -X batch.size=$batch -X linger.ms=5 \
    -X compression.codec=$codec "${@:3}"
}

read_from() { # SIDE TOPIC OFFSET MIB
  # Without the large queue, kcat pauses for a second whenever it is full.
  timeout 600 kcat -C -b "${bootstrap[$1]}" -t "$2" -o "$3" -c $(($4 * 1024)) -q -f '' -X queued.max.messages.kbytes=1048576 -X queued.min.messages=1000000
}

fan_out() {
  local reader
  write "$@"
  for reader in "${readers[@]}"; do wait "$reader"; done
}

# The backlog is evicted before each pass.
cold_read() {
  local logs reader figures start
  mapfile -t logs < <(find "$bench_dir" -type d \( -path "$bench_dir/n${port[$1]}-*" -o -path "$bench_dir/$1?/*" \) -name 'backlog-*' -prune)
  ((${#logs[@]})) || die "the backlog of $1 is not on disk"
  sync
  touch "$bench_dir/reading"
  start=$(now_ms)
  while [[ -e $bench_dir/reading ]]; do
    evict "${logs[@]}"
    read_from "$1" backlog beginning $((4 * mib))
    echo
  done >"$bench_dir/passes" &
  reader=$!
  figures=$(client EndToEnd "$1" "$2" 1000 4)
  rm "$bench_dir/reading"
  wait "$reader"
  echo "$figures $(($(wc -l <"$bench_dir/passes") * 4 * mib * 1000 / ($(now_ms) - start)))"
}

# Runs in this shell, because it changes the process ids. Numbers also reads the records back.
outage() {
  local topic=outage-$RANDOM to from wait longest=0 deadline=$((SECONDS + 180)) wrong
  client Topics "$1" create "$topic" "$partitions"
  mkfifo "$bench_dir/$topic"
  exec {from}< <(kafka_class -Xmx256m -XX:TieredStopAtLevel=1 -cp "$bench_dir/classes:$kafka_lib/*" Numbers "${bootstrap[$1]}" "$topic" 1000 \
    <"$bench_dir/$topic" 2>>"$bench_dir/load.log") {to}>"$bench_dir/$topic"
  sleep 3
  echo >&"$to" && read -ru "$from" wait
  stop "$1"
  start "$1" {to}>&-
  until ((longest > 500 && wait > 0 && wait < 500)); do
    ((SECONDS < deadline)) || die "$1 has not recovered within three minutes"
    sleep 1
    echo >&"$to" && read -ru "$from" wait
    longest=$((wait > longest ? wait : longest))
  done
  exec {to}>&-
  read -ru "$from" _ wrong
  ((wrong == 0)) || die "$1 has $wrong records that failed, are missing or are out of order"
  read -ru "$from" wait # of a partition that has recovered later
  echo $((wait > longest ? wait : longest))
}

# timed SIDE MIB COMMAND...: prints the nodes' CPU time in ms per MB, MB/s, resident MiB per node, and voluntary context switches per MB.
timed() {
  local cpu start ms
  require_running "${nodes[@]}"
  sync
  [[ $3 == read_from ]] || fill_page_cache
  switches_of "${nodes[@]}" >"$bench_dir/switches"
  cpu=$(cpu_of "${nodes[@]}") start=$(now_ms)
  "${@:3}" >/dev/null
  ms=$(($(now_ms) - start))
  require_running "${nodes[@]}"
  [[ $3 == read_from ]] || sleep 0.3 # takhin's third replica writes after the acknowledgement
  awk -v ms=$ms -v cpu=$(($(cpu_of "${nodes[@]}") - cpu)) -v mib="$2" -v resident=$(($(resident_of "${nodes[@]}") / ${#nodes[@]})) \
    'BEGIN { printf "%.2f %.1f %d ", cpu / mib, mib * 1000 / ms, resident / 1024 }'
  switches_of "${nodes[@]}" | awk -v mib="$2" 'NR == FNR { before[$1] = $2; next } { sum += $2 - before[$1] } END { printf "%.1f\n", sum / mib }' "$bench_dir/switches" -
}

# share_of_core COMMAND...: prints the nodes' CPU time in % of the command's duration, and resident MiB per node.
share_of_core() {
  local cpu start
  cpu=$(cpu_of "${nodes[@]}") start=$(now_ms)
  "$@" >/dev/null
  awk -v ms=$(($(now_ms) - start)) -v cpu=$(($(cpu_of "${nodes[@]}") - cpu)) -v resident=$(($(resident_of "${nodes[@]}") / ${#nodes[@]})) \
    'BEGIN { printf "%.1f %d\n", cpu * 100 / ms, resident / 1024 }'
}

# measure SIDE CASE: prints the figures of one round, the cost first.
measure() {
  local nodes readers=() size=$((mib / 2))
  read -ra nodes <<<"${pids[$1]}"
  [[ $1 != synced ]] || client Topics kafka flush 1
  [[ $1 != synced ]] || size=$((mib / 16 + 1)) # it is so much slower
  case $2 in
    ack) client Acknowledged "$1" "$2" 1000 1024 ;;
    rate) client Acknowledged "$1" "$2" 5000 100 1000 ;;
    end-to-end) client EndToEnd "$1" "$2" 1000 10 ;;
    cold-read) cold_read "$1" "$2" ;;
    transaction) client Transactions "$1" "$2" 2 ;;
    trickle) share_of_core client Acknowledged "$1" "$2" 1500 100 200 ;;
    idle) share_of_core sleep 10 ;;
    java) timed "$1" "$mib" client Writes "$1" "$2" "$mib" large ;;
    keyed) timed "$1" $size client Writes "$1" "$2" $size keyed ;;
    capacity) timed "$1" $((2 * mib)) client PreparedBatches "$1" "$2" $((2 * mib)) ;;
    consume*)
      sleep 1 # takhin would otherwise skip the verification of what it has just verified
      timed "$1" $((4 * mib)) read_from "$1" "$2" beginning $((4 * mib))
      ;;
    fan-out)
      for _ in 1 2 3; do
        read_from "$1" "$2" end "$mib" &
        readers+=($!)
      done
      sleep 2 # until they have found the end
      timed "$1" "$mib" fan_out "$1" "$2"
      ;;
    outage)
      outage "$1"
      return
      ;;
    *) timed "$1" "$mib" write "$1" "$2" ;;
  esac
  [[ $1 != synced ]] || client Topics kafka flush $((2 ** 63 - 1))
  require_running "${nodes[@]}"
}

row() { printf '%-18s %-10s %s\n' "$@"; }

# usage SIDE: the nodes' CPU time so far, and that of their compilers. compiling SIDE USAGE...: the compilers' share since then, in %.
# shellcheck disable=SC2086 # a list of process ids
usage() { echo "$(cpu_of ${pids[$1]}) $(compilation_of ${pids[$1]})"; }
compiling() { usage "$1" | awk -v cpu="$2" -v compilers="$3" '{ printf "%d", ($2 - compilers) * 100 / ($1 - cpu + 1) }'; }

make_room() { # CASE
  (($(df --output=avail -BG "$bench_dir" | tr -dc 0-9) < 15)) && [[ $1 != consume* ]] || return 0
  clear_topic "$1"
  topic create "$1"
}

# warm_up CASE: all clusters get the same number of rounds, because a cost can stay level for some rounds and then fall again.
warm_up() {
  local side figures cost round used is_warm=0 end=$((SECONDS + (warmed_cases++ ? 1 : 3) * warm_seconds))
  local -A lowest=() flat=() quiet=() costs=()
  for ((round = 1; !is_warm && SECONDS < end; round++)); do
    ((round <= 60)) || die "a cost is still falling after 60 rounds: ${costs[*]}"
    make_room "$1"
    is_warm=1
    for side in "${sides[@]}"; do
      # Kafka's other turn warms the same code, and ShortestPath has little code.
      [[ $side != synced ]] || ((round == 1)) || continue
      [[ $side != shortest* ]] || ((round <= 3)) || continue
      read -ra used < <(usage "$side")
      figures=$(measure "$side" "$1")
      cost=${figures%% *} costs[$side]+=" ${figures%% *}"
      ((round > 1)) || row '  first' "$side" "$figures"
      flat[$side]=$((${flat[$side]:-0} + 1)) quiet[$side]=$((${quiet[$side]:-0} + 1))
      if ((round == 1)) || awk "BEGIN { exit !($cost < 0.95 * ${lowest[$side]}) }"; then lowest[$side]=$cost flat[$side]=0; fi
      # Idle nodes run their code too seldom to finish compiling it.
      [[ $1 == idle ]] || ((round > 30 || $(compiling "$side" "${used[@]}") < 10)) || quiet[$side]=0
      ((flat[$side] >= 3 && quiet[$side] >= 2)) || is_warm=0
    done
  done
  for side in "${sides[@]}"; do row '  warm-up' "$side" "$(xargs <<<"${costs[$side]:-}")"; done
  ((is_warm)) || echo "= $1$condition warm-up ended by its time limit"
}

# The time that the host of a virtual machine has withheld, as the mean of all processors.
stolen_ms() { awk '/^cpu / { ticks = $9 } /^cpu[0-9]/ { processors++ } END { printf "%.0f", ticks * 10 / processors }' /proc/stat; }

heads_of() {
  case $1 in
    ack | rate | end-to-end) echo p50_us p99_us ;;
    cold-read) echo p50_us p99_us backlog_MB/s ;;
    transaction) echo transaction_ms record_ms ratio mean_ms ;;
    trickle | idle) echo CPU_% resident_MiB ;;
    outage) echo ms ;;
    *) echo CPU_ms/MB MB/s resident_MiB switches/MB ;;
  esac
}

prepare() { # CASE CONDITION
  local side
  if [[ ! ${pids[${clusters[0]}]:-} ]]; then
    for side in "${clusters[@]}"; do start "$side"; done
    for side in "${clusters[@]}"; do admin "$side" wait in-sync --timeout 3m; done
    sleep 15 # until Kafka has started, and the data groups have their final leaders
  fi
  sides=("${clusters[@]}")
  [[ ! $2 || $before ]] || sides+=(synced)
  if [[ $shortest && $1$2 =~ ^(capacity|java|large-1k|keyed:disks)$ ]]; then
    for side in "${groups[@]/#/shortest}"; do
      sides+=("$side")
      [[ ${pids[$side]:-} ]] || start "$side"
    done
  fi
  topic create "$1"
  [[ $1 != cold-read ]] || topic create backlog
  for side in "${clusters[@]}"; do
    [[ $1 != consume* && $1 != cold-read ]] || client PreparedBatches "$side" "${1/cold-read/backlog}" $((4 * mib))
  done
}

compare() {
  local case=${1%%:*} condition=${1#"${1%%:*}"} partitions=$partitions sides side peer round start stolen used
  [[ $case != ack && $case != rate && $case != consume-one ]] || partitions=1
  [[ $case != trickle && $case != idle ]] || partitions=10
  prepare "$case" "$condition"
  row "$1" '' "$(heads_of "$case")"
  # Code that runs once for each commit gets warm sooner without the delays.
  [[ $case != transaction ]] || for side in "${clusters[@]}"; do client Transactions "$side" "$case" 10 >/dev/null; done
  [[ ! $condition || $condition == :synced ]] || slow_disks yes
  [[ $condition != :zones ]] || slow_links yes
  [[ $case == outage ]] || warm_up "$case"
  rm -f "$bench_dir"/figures-*
  start=$(now_ms) stolen=$(stolen_ms)
  for ((round = 1; round <= rounds; round++)); do
    make_room "$case"
    for side in "${sides[@]}"; do
      read -ra used < <(usage "$side")
      [[ $case != outage ]] || used=(0 0)
      measure "$side" "$case" >>"$bench_dir/figures-$side"
      row '' "$side" "$(tail -n 1 "$bench_dir/figures-$side")  (compilers $(compiling "$side" "${used[@]}") %)"
    done
  done
  slow_disks no
  [[ $condition != :zones ]] || slow_links no
  for side in "${sides[@]}"; do
    # A replica that hangs would save its share of the CPU time.
    admin "$side" wait in-sync --timeout 10s
    summarise "$1 $side" "$bench_dir/figures-$side"
  done
  for side in "${groups[@]/#/takhin}"; do
    for peer in kafka synced "${side/takhin/before}" "${side/takhin/shortest}"; do
      [[ -e $bench_dir/figures-$peer ]] || continue
      ratios "$bench_dir/figures-$side" "$bench_dir/figures-$peer" >"$bench_dir/ratios"
      summarise "$1 $side/$peer" "$bench_dir/ratios"
    done
  done
  echo "= $1 stolen $((($(stolen_ms) - stolen) * 100 / ($(now_ms) - start))) % of the processors"
  [[ $case != cold-read ]] || topic delete backlog
  clear_topic "$case"
}

# Three writers stand for three nodes. Each writes every byte twice: synced in entries of 256 KiB over old content, and to a new file without a sync.
write_like_nodes() {
  local id writers=()
  for id in 1 2 3; do
    dd if="$bench_dir/1k" of="$bench_dir/raft-log$id" bs=256K oflag=dsync conv=notrunc status=none &
    writers+=($!)
    dd if="$bench_dir/1k" of="$bench_dir/partition-log$id" bs=64K status=none &
    writers+=($!)
  done
  for id in "${writers[@]}"; do wait "$id"; done
}

limits() {
  local nodes=($$) sink disk
  bootstrap[sink]=unused
  row limits '' MB/s
  # librdkafka has a broker for tests, which runs in the client's process.
  sink=$(timed sink "$mib" write sink large-1k -X test.mock.num.brokers=3 2>/dev/null | cut -d ' ' -f 2)
  write_like_nodes
  rm "$bench_dir"/partition-log?
  disk=$(timed disk "$mib" write_like_nodes | cut -d ' ' -f 2)
  row '' sink "$sink"
  row '' disk "$disk"
  rm "$bench_dir"/*-log?
}

for case in "${cases[@]}"; do
  case $case in
    spread | clients | tls)
      stop "${!pids[@]}"
      rm -rf "$bench_dir"/kafka? "$bench_dir"/n*-?
      "$bench_root/bench/$case.sh" -r "$rounds" -m "$mib"
      ;;
    limits) limits ;;
    *) compare "$case" ;;
  esac
done
