#!/usr/bin/env bash
# The time that a test waits for its first acknowledged record: takhin's JUnit extension beside Kafka's KafkaClusterTestKit, alternately.
#   test-kit.sh [RUNS] [CLUSTERS]     default: 5 JVMs for each side and size, each of which starts 4 clusters one after the other
# Prints medians in ms, with their range. "first" is the first cluster of a JVM, as when one test class is run. "later" are the others, as in
# a suite: Kafka runs inside the JVM and has its classes loaded by then, whereas takhin starts new processes each time.
# Kafka has a single controller also with three brokers, whereas takhin's three nodes elect leaders.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
source "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"

runs=${1:-5} clusters=${2:-4}
((runs >= 1 && clusters >= 2)) || die "At least 1 run and 2 clusters are needed."
"$takhin" version >/dev/null # builds if necessary
kafka_jars test-kit
mkdir "$bench_dir/classes"
"${java%/java}/javac" -proc:none -d "$bench_dir/classes" -cp "$kafka_lib/*" -sourcepath "$bench_root/testkit/junit/src/main/java" \
  "$bench_root/bench/FirstRecord.java"

for ((run = 1; run <= runs; run++)); do
  for nodes in 1 3; do
    for side in takhin kafka; do
      timeout -s KILL $((clusters * 150)) "$java" -Dlog4j2.configurationFile="$bench_root/bench/kafka/log4j2.properties" -Djava.io.tmpdir="$bench_dir" -Dtakhin.program="$takhin" \
        -cp "$bench_dir/classes:$kafka_lib/*" FirstRecord $side $nodes "$clusters" "$bench_dir/times" >"$bench_dir/log" 2>&1 ||
        { tail -n 30 "$bench_dir/log" >&2; die "$side with $nodes nodes failed"; }
    done
  done
done

# summary SIDE NODES CLUSTER: median, minimum and maximum
summary() {
  sed -n "s/^$1 $2 $3 //p" "$bench_dir/times" | sort -n |
    awk '{ms[NR] = $1} END {print int((ms[int((NR + 1) / 2)] + ms[int(NR / 2) + 1]) / 2), ms[1], ms[NR]}'
}

printf '%-6s %-8s %24s %24s %14s\n' nodes cluster takhin_ms kafka_ms takhin/kafka
for nodes in 1 3; do
  for cluster in first later; do
    echo "$nodes $cluster $(summary takhin $nodes $cluster) $(summary kafka $nodes $cluster)" |
      awk '{printf "%-6s %-8s %24s %24s %14.2f\n", $1, $2, $3 " (" $4 " to " $5 ")", $6 " (" $7 " to " $8 ")", $3 / $6}'
  done
done
