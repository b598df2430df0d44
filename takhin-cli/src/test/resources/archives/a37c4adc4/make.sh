#!/usr/bin/env bash
# Made the backups in this directory with takhin at a37c4adc4, whose backups have format 3. Never replace them.
#   make.sh DIRECTORY
# plain.zip       takhin backup create, with an open transaction
# encrypted.zip   the same state, encrypted with the file key
# continuous.zip  the directory of the continuous backup: several writers, a deleted topic and a gap
# cluster.txt is what clients saw of the running cluster, and the JSON files are what the program listed of continuous.zip.
set -euo pipefail

root=$(git -C "$(dirname "${BASH_SOURCE[0]}")" rev-parse --show-toplevel)
out=$(cd "$1" && pwd)
classpath=$("$root/packaging/previous.sh" a37c4adc4)
java=(java "@$root/packaging/jvm/access.jvm" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "$classpath")
port=${PORT:-23900}
kafka=127.0.0.1:$port
raft=127.0.0.1:$((port + 1))
upstream=127.0.0.1:$((port + 2))

work=$(mktemp -d)
cd "$work"
trap 'jobs -p | xargs -r kill; wait; rm -rf "$work"' EXIT
export HOME=$work TAKHIN_BOOTSTRAP=$work/data/admin.sock
mkdir store

takhin() { "${java[@]}" io.takhin.cli.Main "$@"; }
workload() { "${java[@]}" "$root/takhin-cli/src/test/java/io/takhin/cli/earlier/Workload.java" "$kafka" "$@" >>workload.log; }

# With this interval, restore points are made only at a start, a stop and a deletion.
start() {
  TAKHIN_BACKUP_URL=$1 TAKHIN_BACKUP_INTERVAL=1d TAKHIN_KAFKA_PROTOCOL=sasl-plaintext TAKHIN_STORAGE_CLEANER_INTERVAL=1s \
    TAKHIN_TOPICS_CONFIGS=retention.ms=-1,max.message.bytes=2000000,segment.ms=86400000,min.insync.replicas=3,errors.deadletterqueue.group.enable=true \
    TAKHIN_GROUPS_OFFSETS_PARTITIONS=2 TAKHIN_GROUPS_SHARE_STATE_PARTITIONS=2 TAKHIN_TRANSACTIONS_PARTITIONS=2 \
    "${java[@]}" io.takhin.cli.Main serve --id 1 --data-dir data --kafka "$kafka" --admin 127.0.0.1:0 --raft "$raft" \
    --initial-voters "1@$raft" >>node.log 2>&1 &
  node=$!
  takhin wait ready --timeout 3m
  [[ -z $1 ]] || until takhin backup status; do sleep 1; done
}
stop() {
  kill "$node"
  wait "$node" || true
}

"${java[@]}" io.takhin.cli.Main serve --dev --data-dir upstream --kafka "$upstream" --admin 127.0.0.1:0 >upstream.log 2>&1 &
start "file://$work/store"
echo ops-password | takhin user create ops --super --password-file -
takhin security enable --yes
workload fill
workload request

printf 'p1\np2\n' >prices
takhin --bootstrap "$work/upstream/admin.sock" batch - <<END
topic create prices -c retention.ms=-1
produce prices --file prices
END
printf 'd1\nd2\n' >drafts
takhin batch - <<END
mirror create upstream --from $upstream
topic create drafts
produce drafts --file drafts
topic delete drafts --yes
END
until takhin mirror status upstream; do sleep 1; done
stop

# Without the backup: records that no restore point has, and a compacted topic.
start ''
takhin topic create stock -c cleanup.policy=compact -c segment.ms=100 -c min.cleanable.dirty.ratio=0.01
printf 'a 1\nb 1\nb 2\n' | takhin produce stock -f '%k %v\n'
echo 'c 1' | takhin produce stock -f '%k %v\n'
until [[ $(takhin consume stock --to end | wc -l) == 3 ]]; do sleep 1; done
printf 'e1\ne2\ne3\n' >events
takhin batch - <<END
topic alter stock -c min.compaction.lag.ms=3153600000000
topic create events
produce events --file events
topic trim events --to 2 --yes
END
stop

start "file://$work/store"
workload open
workload show "$out/cluster.txt"
printf '%064d\n' 3 >"$out/key"
chmod 600 "$out/key"
takhin backup create "$out/plain.zip"
takhin backup create "$out/encrypted.zip" --key-file "$out/key"
stop

for view in points topics partitions; do
  takhin backup list store "--$view" -o json >"$out/$view.json"
done
jar --create --no-manifest --no-compress --file "$out/continuous.zip" -C store .
cd "$out"
sha256sum -- *.zip *.txt *.json key make.sh >SHA256SUMS
