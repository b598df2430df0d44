#!/usr/bin/env bash
# Prints the table of README.md: takhin beside Kafka and the goals, in both configurations that are shipped. These are one data group with the
# serial collector, as on fewer than four cores, and three data groups with G1.
#   goals.sh [-q]    -q: the quick form, with three rounds, less data and a short warm-up
# The output of compare.sh and copy.sh goes to stderr. TAKHIN must be the program of a package, because its launcher sizes the heap; without it, one is built.
set -euo pipefail
bench=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
case ${1:-} in
  '') compare=(-r 5 -m 256 -w 100) copy=(-r 5 -m 10240) ;;
  -q) compare=(-r 3 -m 128 -w 15) copy=(-r 3 -m 2048) ;;
  *) echo 'usage: goals.sh [-q]' >&2 && exit 2 ;;
esac
if [[ -z ${TAKHIN:-} ]]; then
  "$bench/../packaging/build.sh" image >&2
  export TAKHIN=$bench/../target/package/app/bin/takhin
fi
results=$(mktemp)
trap 'rm "$results"' EXIT

# The capacity comes first, because it warms the nodes fastest.
{
  "$bench/compare.sh" "${compare[@]}" -g 1,3 -s capacity java large-1k consume cold-read {keyed,transaction}:disks {keyed,transaction}:zones outage
  "$bench/copy.sh" "${copy[@]}" -g 1,3
} | tee "$results" >&2

# figure CASE SIDE COLUMN: prints the median and its range.
figure() {
  awk -v wanted="$1" -v side="$2" -v at=$((4 * $3)) '$1 == "=" && $2 == wanted && $3 == side { print $at, $(at + 1), "to", $(at + 3); found = 1 }
    END { if (!found) { print "no result of " wanted " for " side >"/dev/stderr"; exit 1 } }' "$results"
}

# row TITLE CASE COLUMN PEER UNIT [least|most GOAL]: the peer's figure, and takhin's ratio to it. Without a peer, takhin's own figure.
row() {
  local groups cell line="| $1 |"
  cell=$(figure "$2" "${4:-kafka}" "$3" 2>/dev/null || { figure "$2" "${4}1" "$3" && figure "$2" "${4}3" "$3"; })
  line+=" $(awk -v peer="$4" -v unit="$5" 'peer { printf ($1 < 100 ? "%s%.3g" : "%s%.0f"), (NR > 1 ? ", " : ""), $1 } END { printf " %s", unit }' <<<"$cell") |"
  line+=" ${6:+at $6 $7} |"
  for groups in 1 3; do
    cell=$(figure "$2" "takhin$groups${4:+/$4}" "$3" 2>/dev/null || figure "$2" "takhin$groups/$4$groups" "$3")
    [[ ! ${6:-} ]] || awk -v side="$6" -v goal="$7" '{ exit !(side == "least" ? $1 >= goal : $1 <= goal) }' <<<"$cell" || cell+=': **missed**'
    line+=" $cell |"
  done
  echo "$line"
}

printf '| takhin ÷ peer | peer | goal | one data group | three data groups |\n|---|---|---|---|---|\n'
row 'capacity for writing ÷ Kafka' capacity 2 kafka MB/s least 1.5
row '… ÷ ShortestPath' capacity 2 shortest MB/s
row 'CPU per MB at capacity ÷ Kafka' capacity 1 kafka ms
row '… ÷ ShortestPath' capacity 1 shortest ms
row 'CPU per MB, Java client ÷ Kafka' java 1 kafka ms most 0.6
row 'throughput, Java client ÷ Kafka' java 2 kafka MB/s
row 'CPU per MB, kcat ÷ Kafka' large-1k 1 kafka ms most 0.8
row 'throughput, kcat ÷ Kafka' large-1k 2 kafka MB/s
row 'reading a backlog: throughput ÷ Kafka' consume 2 kafka MB/s least 1.0
row 'reading a backlog: CPU per MB ÷ Kafka' consume 1 kafka ms most 1.2
row "the tail's p99 during a cold read ÷ Kafka" cold-read 2 kafka µs most 1.0
row '… the speed of that read ÷ Kafka' cold-read 3 kafka MB/s
for condition in 'disks:slow syncs' 'zones:slow syncs and zones'; do
  name=${condition%%:*} title=${condition#*:} goal=()
  [[ $name != disks ]] || goal=(least 1.0 least 5 most 6)
  row "$title: throughput ÷ Kafka" "keyed:$name" 2 kafka MB/s "${goal[@]:0:2}"
  row '… ÷ Kafka that syncs' "keyed:$name" 2 synced MB/s "${goal[@]:2:2}"
  [[ $name != disks ]] || row '… ÷ ShortestPath' keyed:disks 2 shortest MB/s
  row "$title: one record ÷ Kafka" "transaction:$name" 2 kafka ms
  row '… ÷ Kafka that syncs' "transaction:$name" 2 synced ms
  row "$title: a transaction ÷ Kafka" "transaction:$name" 1 kafka ms
  row '… ÷ Kafka that syncs' "transaction:$name" 1 synced ms
  row "… ÷ one record of takhin" "transaction:$name" 3 '' '' "${goal[@]:4:2}"
done
row 'copying to a new node, unthrottled ÷ `cp` with a sync' copy 1 cp MB/s least 0.5
row 'the longest wait after a kill of all nodes ÷ Kafka' outage 1 kafka ms most 0.5
row 'resident memory after these writes ÷ Kafka' java 3 kafka MiB most 0.5
awk '$1 == "=" && $3 == "warm-up" { cut = cut " " $2 } $1 == "=" && $3 == "stolen" && $4 > stolen { stolen = $4 }
  END { printf "\nThe host withheld at most %d %% of the CPU time.%s\n", stolen, cut ? " The time limit ended the warm-up of:" cut : "" }' "$results"
