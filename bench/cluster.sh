# Starts three nodes of takhin or Kafka on 127.0.0.1, and runs load generators against them. Sourced after lib.sh by benchmarks with three nodes.
#   TAKHIN_JAVA_OPTS   options of each daemon (default: none, as installed)
#   KAFKA_HEAP         heap of each Kafka node (default: that of Kafka's start script, -Xms1g -Xmx1g)
takhin_pids=() kafka_pids=() node_ids=(1 2 3)

# Kills all nodes and waits until they have ended.
stop_clusters() {
  local pids=("${takhin_pids[@]}" "${kafka_pids[@]}") pid
  for pid in "${pids[@]}"; do kill -9 "$pid" 2>/dev/null || true; done
  for pid in "${pids[@]}"; do timeout 30 tail --pid="$pid" -s 0.02 -f /dev/null || true; done
  takhin_pids=() kafka_pids=()
}

end_clusters() {
  stop_clusters
  cleanup
}
trap end_clusters EXIT

for home in "${JAVA_HOME:-}" "${JAVA25_HOME:-}" /usr/lib/jvm/*; do
  [[ -r $home/release ]] && grep -q '^JAVA_VERSION="25[".]' "$home/release" && java=$home/bin/java
done
[[ -n ${java:-} ]] || die "A JDK 25 is needed: install one under /usr/lib/jvm or name it in JAVA_HOME."

# bench_java [OPTION...] CLASS ARGUMENT...: builds the module bench/java, and runs a class with its class path in the clone's top directory.
bench_java() (
  cd "$bench_root"
  ./mvnw -q -B -pl bench/java -am -DskipTests package dependency:build-classpath -DincludeScope=test -Dmdep.outputFile="$bench_dir/class-path" >&2
  mapfile -t options < <(grep -v '^#' packaging/jvm/access.jvm)
  exec "$java" "${options[@]}" -cp "$bench_root/bench/java/target/test-classes:$(<"$bench_dir/class-path")" "$@"
)

# start_takhin PORT [OPTION...]: Raft on PORT+1 to 3, Kafka on +11 to 13, admin on +21 to 23; does not wait. @ in an option is the node's id.
start_takhin() {
  local id port=$1 voters=''
  shift
  takhin_bootstrap=
  for id in "${node_ids[@]}"; do
    voters+=${voters:+,}$id@127.0.0.1:$((port + id))
    takhin_bootstrap+=${takhin_bootstrap:+,}127.0.0.1:$((port + 10 + id))
  done
  TAKHIN_BOOTSTRAP=127.0.0.1:$((port + 21)),127.0.0.1:$((port + 22)),127.0.0.1:$((port + 23))
  export TAKHIN_BOOTSTRAP
  for id in "${node_ids[@]}"; do
    "$takhin" serve --id "$id" --data-dir "$bench_dir/n$port-$id" --raft 127.0.0.1:$((port + id)) --initial-voters "$voters" \
      --kafka 127.0.0.1:$((port + 10 + id)) --admin 127.0.0.1:$((port + 20 + id)) "${@//@/$id}" >>"$bench_dir/out" 2>>"$bench_dir/log$id" &
    takhin_pids[id]=$!
    disown # suppresses the shell's message when it ends
  done
}

# kafka_jars [PROFILE]: downloads the jars of Kafka's broker and tools once, into target/; with those of a profile of kafka/pom.xml.
kafka_jars() {
  kafka_lib=$bench_root/target/bench/kafka${1:+-$1}
  local version
  version=$(sed -n 's|.*<version.kafka>\(.*\)</version.kafka>.*|\1|p' "$bench_root/pom.xml")
  [[ -e $kafka_lib/kafka-clients-$version.jar ]] && return
  printf 'fetching Kafka %s ...\n' "$version" >&2
  rm -rf "$kafka_lib"
  "$bench_root/mvnw" -q -B -f "$bench_root/bench/kafka/pom.xml" ${1:+"-P$1"} -Dversion.kafka="$version" -DoutputDirectory="$kafka_lib" dependency:copy-dependencies >&2 ||
    die "Kafka's jars can't be fetched."
}

# kafka_class OPTION... CLASS ARGUMENT...: replaces this process by a class of Kafka.
kafka_class() {
  exec "$java" -server -XX:+UseG1GC -Dlog4j2.configurationFile="$bench_root/bench/kafka/log4j2.properties" -cp "$kafka_lib/*" "$@"
}

# start_kafka PORT: three nodes, each broker and controller. Clients connect to PORT+1 to 3, the nodes to +11 to 13 and +21 to 23. Does not wait.
start_kafka() {
  local id directory voters=''
  kafka_bootstrap=
  for id in "${node_ids[@]}"; do
    voters+=${voters:+,}$id@127.0.0.1:$(($1 + 10 + id))
    kafka_bootstrap+=${kafka_bootstrap:+,}127.0.0.1:$(($1 + id))
  done
  for id in "${node_ids[@]}"; do
    directory=$bench_dir/kafka$id
    mkdir -p "$directory"
    cat >"$directory/server.properties" <<P
process.roles=broker,controller
node.id=$id
controller.quorum.voters=$voters
controller.listener.names=CONTROLLER
inter.broker.listener.name=NODES
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,NODES:PLAINTEXT
listeners=PLAINTEXT://127.0.0.1:$(($1 + id)),CONTROLLER://127.0.0.1:$(($1 + 10 + id)),NODES://127.0.0.1:$(($1 + 20 + id))
log.segment.delete.delay.ms=1000
log.dirs=$directory/data
default.replication.factor=3
min.insync.replicas=2
offsets.topic.replication.factor=3
P
    [[ -e $directory/data ]] || (kafka_class kafka.tools.StorageTool format -t dGFraGluLWJlbmNoLTAwMQ -c "$directory/server.properties") >"$directory/format" 2>&1 ||
      { tail -n 5 "$directory/format" >&2; die "a Kafka node can't be formatted"; }
    # The other options of Kafka's start script.
    # shellcheck disable=SC2086 # options are split at spaces intentionally
    kafka_class ${KAFKA_HEAP:--Xms1g -Xmx1g} -XX:MaxGCPauseMillis=20 -XX:InitiatingHeapOccupancyPercent=35 -XX:+ExplicitGCInvokesConcurrent \
      kafka.Kafka "$directory/server.properties" >"$directory/out" 2>"$directory/log" &
    kafka_pids[id]=$!
    disown
  done
}

# require_running PID...: fails if a node has ended, because the others would go on without it.
require_running() {
  local pid
  for pid in "$@"; do kill -0 "$pid" 2>/dev/null || die "the node with process id $pid has ended"; done
}

# cpu_of PID..., resident_of PID...: CPU time in ms, resident memory in KiB.
cpu_of() {
  local pid sum=0
  for pid in "$@"; do sum=$((sum + $(cpu_ms "$pid"))); done
  echo "$sum"
}
# compilation_of PID...: the CPU time of the JIT compilers in ms.
compilation_of() {
  local pid
  for pid in "$@"; do cat "/proc/$pid"/task/*/stat 2>/dev/null || true; done |
    awk '/\(C[12] Compiler/ { sub(/.*\) /, ""); ms += ($12 + $13) * 10 } END { print ms + 0 }'
}
# Bytes written by all processes to the disk with the data, after a sync. /proc only counts whole pages per process.
written() {
  local device
  local -a figures
  device=$(stat -c '%Hd:%Ld' "$bench_dir")
  sync
  read -ra figures <"/sys/dev/block/$device/stat"
  echo $((figures[6] * 512))
}
resident_of() {
  local pid sum=0
  for pid in "$@"; do sum=$((sum + $(resident_kib "$pid"))); done
  echo "$sum"
}

# switches_of PID...: a line for each thread, with its voluntary context switches.
switches_of() {
  local pid
  for pid in "$@"; do grep -sH ^voluntary "/proc/$pid"/task/*/status || true; done
}

median() { sort -g | awk '{v[NR]=$1} END{if (NR) print NR % 2 ? v[(NR+1)/2] : (v[NR/2] + v[NR/2+1]) / 2}'; }

# fill_page_cache: fills the free memory with clean pages that nobody reads again, as on a server that has run for a while. A virtual machine
# may return free pages to its host, and requesting them again can cost more CPU time than everything else that a write does.
fill_page_cache() {
  local filled free
  filled=$(stat -c %s "$bench_dir/fill" 2>/dev/null || echo 0) free=$(awk '/^MemFree/ { print int($2 / 1024) }' /proc/meminfo)
  truncate -s "+${free}M" "$bench_dir/fill" # a hole, which takes no disk space
  dd if="$bench_dir/fill" of=/dev/null bs=1M skip=$((filled >> 20)) status=none
}

# compile CLASS...: load generators of this directory
compile() {
  local sources=("${@/#/$bench_root/bench/}")
  mkdir -p "$bench_dir/classes"
  "${java%/java}/javac" -proc:none -d "$bench_dir/classes" -cp "$kafka_lib/*" "${sources[@]/%/.java}"
}

# evict DIRECTORY...: removes the synced files below them from the page cache.
evict() { find "$@" -type f -size +1M -exec dd if={} iflag=nocache count=0 status=none \; ; }

# summarise TITLE FILE: prints "= TITLE", and the median and the range of each column.
summarise() {
  local column values
  printf '= %-34s' "$1"
  for ((column = 1; column <= $(head -n 1 "$2" | wc -w); column++)); do
    values=$(cut -d ' ' -f $column "$2" | sort -g)
    printf ' %.2f (%.2f to %.2f) ' "$(median <<<"$values")" "$(head -n 1 <<<"$values")" "$(tail -n 1 <<<"$values")"
  done
  echo
}

# ratios FILE FILE: divides each figure of the first by the same figure of the second.
ratios() { paste -d ' ' "$1" "$2" | awk '{ for (i = 1; i <= NF / 2; i++) printf "%.3f%s", $i / ($(i + NF / 2) + 1e-9), i < NF / 2 ? " " : "\n" }'; }

# use_groups GROUPS: for the nodes that start next. More than one data group also selects G1, as on the machines that have them by default.
use_groups() {
  export TAKHIN_RAFT_DATA_GROUPS=$1 TAKHIN_JAVA_OPTS=$given_java_opts
  (($1 == 1)) || TAKHIN_JAVA_OPTS="-XX:+UseG1GC $given_java_opts"
}
given_java_opts=${TAKHIN_JAVA_OPTS:-}

# load_tool BOOTSTRAP TOPIC RECORDS BYTES PROPERTY...: writes as fast as possible with Kafka's load tool, and prints its summary.
# Fails unless all records were acknowledged, which the tool's exit code does not show.
load_tool() {
  local summary
  summary=$(kafka_class -Xmx512m org.apache.kafka.tools.ProducerPerformance --bootstrap-server "$1" --topic "$2" --num-records "$3" --record-size "$4" \
    --throughput -1 --command-property "${@:5}" 2>>"$bench_dir/load.log" | tail -n 1)
  [[ $summary == "$3 records sent"* ]] || die "not all $3 records were acknowledged: ${summary:-$(tail -n 1 "$bench_dir/load.log")}"
  echo "$summary"
}

# The functions below connect to the addresses in SIDE_bootstrap, and measure the processes in SIDE_pids.
# produce SIDE TOPIC RECORD_BYTES MIB PROPERTY...: prints MB/s, CPU ms per MB, bytes written per byte and replica, resident MiB per node
produce() {
  local side=$1 topic=$2 size=$3 records=$(($4 * 1048576 / $3))
  local -n bootstrap=$1_bootstrap pids=$1_pids
  shift 4
  local cpu written line
  written=$(written) cpu=$(cpu_of "${pids[@]}")
  line=$(load_tool "$bootstrap" "$topic" "$records" "$size" acks=all "$@") || exit
  require_running "${pids[@]}"
  cpu=$(($(cpu_of "${pids[@]}") - cpu)) written=$(($(written) - written))
  awk -v line="$line" -v cpu="$cpu" -v written="$written" -v bytes=$((records * size)) -v resident="$(resident_of "${pids[@]}")" 'BEGIN {
    match(line, /\([0-9.]+ MB\/sec/)
    printf "%s %.1f %.2f %d\n", substr(line, RSTART + 1, RLENGTH - 8), cpu / (bytes / 1048576), written / bytes / 3, resident / 3 / 1024 }'
}

# acknowledge SIDE TOPIC RECORDS BYTES [RATE] [PROPERTY...]: prints the median and the 99th percentile in µs
acknowledge() {
  local -n bootstrap=$1_bootstrap
  "$java" -Xmx256m -Dlog4j2.configurationFile="$bench_root/bench/kafka/log4j2.properties" -cp "$bench_dir/classes:$kafka_lib/*" \
    Acknowledged "$bootstrap" "$2" "${@:3}" 2>>"$bench_dir/load.log"
}
