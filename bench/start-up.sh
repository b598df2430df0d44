#!/usr/bin/env bash
# Measures start-up time, memory and size against their budgets. Prints medians, and ratios to other systems if they are installed.
#   bench/start-up.sh [TAKHIN]     TAKHIN: an installed takhin (default: the image in target/package/app)
# RUNS (20): calls of each command, alternating with the others. STARTS (5): starts of a daemon. KAFKA_TOPICS=no skips
# kafka-topics, whose jars are downloaded from Maven Central. etcdctl is measured if etcd and etcdctl are installed.
# Exits with 1 if a budget is exceeded. On a busy machine only the ratios of CPU time are meaningful.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
packaging=$root/packaging
takhin=$(realpath "${1:-$root/target/package/app/bin/takhin}")
app=${takhin%/bin/takhin}
java=$app/runtime/bin/java
runs=${RUNS:-20} starts=${STARTS:-5}
work=$(mktemp -d)
pids=()
exceeded=0
trap 'for pid in "${pids[@]}"; do kill -9 "$pid" 2>/dev/null || true; done; rm -rf "$work"' EXIT

die() {
  printf 'start-up.sh: %s\n' "$*" >&2
  exit 1
}
median() { sort -g "$1" | awk '{value[NR] = $1} END {print NR % 2 ? value[(NR + 1) / 2] : (value[NR / 2] + value[NR / 2 + 1]) / 2}'; }
free_port() {
  local port
  for port in $(shuf -i 20000-30000 -n 50); do
    if ! (: <"/dev/tcp/127.0.0.1/$port") 2>/dev/null; then
      printf %s "$port"
      return
    fi
  done
}
await() { # WHAT COMMAND...
  local what=$1 tries=600
  shift
  until "$@"; do
    ((tries-- > 0)) || die "$what"
    read -rt 0.05 <> <(:) || true
  done
}
report() { # NAME VALUE UNIT [BUDGET]
  local verdict=
  if [[ -n ${4:-} ]]; then
    verdict="budget $4 $3"
    if awk "BEGIN {exit !($2 > $4)}"; then
      verdict+='  EXCEEDED'
      exceeded=1
    fi
  fi
  printf '%-34s %8.1f %s  %s\n' "$1" "$2" "$3" "$verdict"
}

# Without logback, which would print on the producer's stdout.
client_path=$work$(find "$app/lib" -name '*.jar' ! -name 'logback-*' -printf ':%p')
kafka=127.0.0.1:$(free_port) admin=127.0.0.1:$(free_port) raft=127.0.0.1:$(free_port)

# One start with an empty directory: ms until a waiting Kafka producer gets its acknowledgement, then resident memory when idle.
start_daemon() { # RUN NAME OPTION...
  local producer begin name=$2
  "$java" -cp "$client_path" FirstProduce "$kafka" "first-$1" >"$work/first" 2>"$work/first.log" &
  producer=$!
  pids+=("$producer")
  await 'the producer did not start' grep -q waiting "$work/first"
  begin=$(date +%s%3N)
  "$takhin" serve "${@:3}" --data-dir "$work/data-$1" --kafka "$kafka" --admin "$admin" >"$work/serve.out" 2>"$work/serve.log" &
  daemon=$!
  pids+=("$daemon")
  wait "$producer" || { cat "$work/first.log" "$work/serve.log" >&2; die 'no record was acknowledged'; }
  echo $(($(tail -1 "$work/first") - begin)) >>"$work/first-$name"
  sleep 5
  awk '/^VmRSS/ {print $2 / 1024}' "/proc/$daemon/status" >>"$work/resident-$name"
}
stop_daemon() {
  kill -TERM "$daemon"
  wait "$daemon" || true
}

declare -A commands=(
  ["takhin version"]="$takhin version"
  ["takhin topic list"]="$takhin topic list --bootstrap $admin"
)
add_etcdctl() {
  if ! command -v etcd >/dev/null || ! command -v etcdctl >/dev/null; then
    echo 'no etcdctl: apt-get install etcd-server etcd-client'
    return 0
  fi
  local client peer
  client=http://127.0.0.1:$(free_port) peer=http://127.0.0.1:$(free_port)
  etcd --name one --data-dir "$work/etcd" --listen-client-urls "$client" --advertise-client-urls "$client" \
    --listen-peer-urls "$peer" --initial-advertise-peer-urls "$peer" --initial-cluster "one=$peer" >"$work/etcd.log" 2>&1 &
  pids+=($!)
  export ETCDCTL_API=3 ETCDCTL_ENDPOINTS=$client
  await 'etcd did not start' etcdctl put k v >/dev/null 2>&1
  commands["etcdctl get"]="etcdctl get k"
}
add_kafka_topics() {
  [[ ${KAFKA_TOPICS:-yes} == yes ]] || return 0
  local jars=$root/target/bench/kafka-tools kafka_version
  kafka_version=$(sed -n 's:.*<version.kafka>\(.*\)</version.kafka>.*:\1:p' "$root/pom.xml")
  if [[ ! -e $jars/complete ]]; then
    mkdir -p "$jars"
    cat >"$work/pom.xml" <<POM
<project><modelVersion>4.0.0</modelVersion><groupId>bench</groupId><artifactId>bench</artifactId><version>1</version>
<dependencies><dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-tools</artifactId><version>$kafka_version</version></dependency></dependencies></project>
POM
    "$root/mvnw" -q -B -f "$work/pom.xml" org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies -DoutputDirectory="$jars" >&2
    touch "$jars/complete"
  fi
  # The options of Kafka's script.
  commands["kafka-topics --list"]="$packaged_java -Xmx256M -server -XX:+UseG1GC -XX:MaxGCPauseMillis=20 -XX:+ExplicitGCInvokesConcurrent -Djava.awt.headless=true -cp $jars/* org.apache.kafka.tools.TopicCommand --bootstrap-server $kafka --list"
}
# A JDK with its CDS archive, as kafka-topics normally uses.
packaged_java=$java
for home in "${JAVA_HOME:-}" /usr/lib/jvm/*25*; do
  [[ -x $home/bin/java ]] && packaged_java=$home/bin/java && break
done

# Java's own share of a command: a class that does nothing, with the same runtime and options, and an AOT cache of its own.
add_empty_jvm() {
  local options=("@$app/jvm/cli.jvm" -cp "$work/empty.jar")
  printf 'final class Empty { public static void main(String[] words) {} }\n' >"$work/Empty.java"
  "$java" -m jdk.compiler/com.sun.tools.javac.Main -d "$work/empty" "$work/Empty.java"
  "${packaged_java%java}jar" --create --file "$work/empty.jar" -C "$work/empty" .
  "$java" "-XX:AOTCacheOutput=$work/empty.aot" "${options[@]}" Empty >/dev/null 2>&1
  commands["empty JVM"]="$java -XX:AOTCache=$work/empty.aot ${options[*]} Empty"
}

# The slowest case of TAB: the first one in a shell, which runs takhin to list the topics. Prints the time in ms.
complete_topic() (
  set +eu
  export XDG_CACHE_HOME=$work/cache TAKHIN_BOOTSTRAP=$admin
  # shellcheck source=/dev/null
  source "$work/completion.bash"
  COMP_WORDS=("$takhin" topic describe first-) COMP_CWORD=3
  COMP_LINE=${COMP_WORDS[*]} COMP_POINT=${#COMP_LINE}
  begin=$(date +%s%3N)
  _takhin "$takhin" first- describe
  echo $(($(date +%s%3N) - begin))
  [[ ${COMPREPLY[0]-} == first-* ]]
)

printf '%s\n' "$(uname -m), $(nproc) cores, load $(cut -d' ' -f1 /proc/loadavg), $("$takhin" version)"
"$java" -m jdk.compiler/com.sun.tools.javac.Main -d "$work" -cp "$client_path" "$root/bench/FirstProduce.java"
# The configuration that packages install makes a cluster of one; a topic is there at once with either.
package=(--config "$packaging/systemd/takhin.yaml" --initial-voters "1@$raft")
export TAKHIN_RAFT_LISTEN=$raft TAKHIN_RAFT_AWAIT_INIT=false TAKHIN_ADMIN_SOCKET=$work/admin.sock TAKHIN_TOPICS_AUTO_CREATE=true
for ((run = 1; run <= starts; run++)); do
  start_daemon "package-$run" package "${package[@]}"
  stop_daemon
  start_daemon "$run" dev --dev
  ((run == starts)) || stop_daemon
done
report 'package to first acknowledgement' "$(median "$work/first-package")" ms 1500
report 'package resident, idle' "$(median "$work/resident-package")" MB 250
report 'serve --dev to first acknowledgement' "$(median "$work/first-dev")" ms 1200
report 'serve --dev resident, idle' "$(median "$work/resident-dev")" MB 200

TIMEFORMAT='%R %U %S'
add_empty_jvm
add_etcdctl
add_kafka_topics
for ((run = 0; run < runs; run++)); do
  for name in "${!commands[@]}"; do
    read -ra command <<<"${commands[$name]}"
    { time "${command[@]}" >/dev/null 2>"$work/err"; } 2>"$work/time" || { cat "$work/err" >&2; die "$name fails"; }
    awk '{print 1000 * $1}' "$work/time" >>"$work/$name"
    awk '{print 1000 * ($2 + $3)}' "$work/time" >>"$work/$name (CPU)"
  done
done
"$takhin" completion bash >"$work/completion.bash"
for ((run = 0; run < runs; run++)); do
  complete_topic >>"$work/completion" || die 'TAB does not complete a topic'
done
stop_daemon
report 'TAB completion of a topic' "$(median "$work/completion")" ms 150
report 'takhin version' "$(median "$work/takhin version")" ms
list=$(median "$work/takhin topic list")
report 'takhin topic list' "$list" ms
empty=$(median "$work/empty JVM")
report 'empty JVM' "$empty" ms
report '  takhin version / empty JVM' "$(awk "BEGIN {print 100 * $(median "$work/takhin version") / $empty}")" % 300
report '  takhin topic list / empty JVM' "$(awk "BEGIN {print 100 * $list / $empty}")" % 300
for name in 'takhin version' 'takhin topic list'; do
  report "  $name / empty JVM, CPU" "$(awk "BEGIN {print 100 * $(median "$work/$name (CPU)") / $(median "$work/empty JVM (CPU)")}")" %
done
for name in 'etcdctl get' 'kafka-topics --list'; do
  [[ ! -s $work/$name ]] || { value=$(median "$work/$name") && report "$name" "$value" ms &&
    printf '%-34s %8.2f\n' "  takhin topic list / $name" "$(awk "BEGIN {print $list / $value}")"; }
done

for file in "$root"/target/dist/*; do
  case $file in
    *.deb | *.tar.gz | *-linux-x64 | *-linux-arm64) report "${file##*/}" "$(($(stat -c %s "$file") / 1000))e-3" MB 110 ;;
  esac
done
exit "$exceeded"
