#!/usr/bin/env bash
# Copies a backlog from three nodes of Kafka to three of takhin, alternately with a mirror and with MirrorMaker 2, and then measures how long
# a mirror takes for single records.
#   mirror.sh [MIB] [RUNS] [RECORDS]     default: 1000 MiB in 6 partitions, 3 runs after one that warms both up, 2000 single records
# MirrorMaker 2 runs in one Connect worker for all runs, with 6 tasks and large batches. Time counts from the first copied record to the last.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
source "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"

mib=${1:-1000} runs=${2:-3} singles=${3:-2000} port=${BENCH_PORT:-19500}
records=$((mib * 1024)) connectors=http://127.0.0.1:$((port + 90))/connectors

"$takhin" version >/dev/null # builds if necessary
kafka_jars
worker_lib=$bench_root/target/bench/mirror-maker
[[ -d $worker_lib ]] || "$bench_root/mvnw" -q -B -f "$bench_root/bench/mirror-maker/pom.xml" -DoutputDirectory="$worker_lib" dependency:copy-dependencies >&2
compile Mirrored
start_kafka "$port"
start_takhin $((port + 30))
"$takhin" wait ready --timeout 5m >/dev/null

measure() {
  "$java" -Xmx256m -Dlog4j2.configurationFile="$bench_root/bench/kafka/log4j2.properties" -cp "$bench_dir/classes:$kafka_lib/*" \
    Mirrored "$takhin_bootstrap" "$@" 2>>"$bench_dir/load.log" || die "$(tail "$bench_dir/load.log")"
}

deadline=$((SECONDS + 120))
until (kafka_class org.apache.kafka.tools.TopicCommand --bootstrap-server "$kafka_bootstrap" --create --topic backlog --partitions 6) >/dev/null 2>&1; do
  ((SECONDS < deadline)) || die "Kafka did not become ready within 120 s"
done
produce kafka backlog 1024 "$mib" batch.size=65536 linger.ms=10 >/dev/null

cat >"$bench_dir/worker.properties" <<P
bootstrap.servers=$takhin_bootstrap
listeners=http://127.0.0.1:$((port + 90))
key.converter=org.apache.kafka.connect.converters.ByteArrayConverter
value.converter=org.apache.kafka.connect.converters.ByteArrayConverter
offset.storage.file.filename=$bench_dir/offsets
plugin.discovery=service_load
producer.batch.size=524288
producer.linger.ms=10
P
kafka_lib=$worker_lib kafka_class -Xmx1g org.apache.kafka.connect.cli.ConnectStandalone "$bench_dir/worker.properties" >"$bench_dir/worker.log" 2>&1 &
kafka_pids+=($!)
disown
curl -fsS --retry 300 --retry-delay 1 --retry-all-errors "$connectors" >/dev/null 2>&1 || die "$(tail "$bench_dir/worker.log")"

by_mirror() {
  measure backlog "$records" >"$bench_dir/rate" &
  local measuring=$!
  until [[ -s $bench_dir/rate ]]; do kill -0 $measuring && sleep 0.1; done
  "$takhin" mirror create bench --from "$kafka_bootstrap" --topics backlog >/dev/null
  wait $measuring
  "$takhin" mirror delete bench --delete-topics --yes >/dev/null
}

by_mirror_maker() {
  measure "run$1.backlog" "$records" >"$bench_dir/rate" &
  local measuring=$!
  until [[ -s $bench_dir/rate ]]; do kill -0 $measuring && sleep 0.1; done
  curl -fsS -X PUT -H 'Content-Type: application/json' "$connectors/run$1/config" -d @- >/dev/null <<J
{"connector.class": "org.apache.kafka.connect.mirror.MirrorSourceConnector", "tasks.max": "6", "topics": "backlog", "replication.factor": "3",
 "source.cluster.alias": "run$1", "source.cluster.bootstrap.servers": "$kafka_bootstrap", "target.cluster.bootstrap.servers": "$takhin_bootstrap",
 "source.consumer.max.poll.records": "5000", "sync.topic.acls.enabled": "false", "emit.offset-syncs.enabled": "false"}
J
  wait $measuring
  curl -fsS -X DELETE "$connectors/run$1"
  "$takhin" topic delete "run$1.backlog" --yes >/dev/null
}

rate() { tail -n 1 "$bench_dir/rate" && rm "$bench_dir/rate"; }

printf '%-5s %13s %19s %6s\n' run mirror_MiB/s MirrorMaker_2_MiB/s ratio
for ((run = 0; run <= runs; run++)); do
  by_mirror
  own=$(rate)
  by_mirror_maker "$run"
  other=$(rate)
  ratio=$(awk -v a="$own" -v b="$other" 'BEGIN{printf "%.2f", a / b}')
  printf '%-5s %13s %19s %6s\n' "${run/#0/warm}" "$own" "$other" "$ratio"
  ((run == 0)) || echo "$ratio" >>"$bench_dir/ratios"
done
printf 'median ratio: %s\n' "$(median <"$bench_dir/ratios")"

(kafka_class org.apache.kafka.tools.TopicCommand --bootstrap-server "$kafka_bootstrap" --create --topic steady --partitions 1) >/dev/null
"$takhin" mirror create bench --from "$kafka_bootstrap" --topics steady >/dev/null
printf 'from sending a record to Kafka to reading it from takhin, in ms: %s\n' "$(measure steady "$singles" "$kafka_bootstrap")"
