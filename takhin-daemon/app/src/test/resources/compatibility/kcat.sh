# kcat.sh BOOTSTRAP TOPIC: what kcat does, a line for each feature
tell() { if out=$("$2" 2>&1); then echo "$1: ok"; else echo "$1: failed: $(tr '\n' ' ' <<<"$out")"; fi; }
admin() { kcat -b "$B" -L -J | grep -q '"brokers"'; }
codecs() {
  for codec in none gzip snappy lz4 zstd; do echo "$codec" | kcat -b "$B" -P -t "$T" -p 0 -z "$codec" || return; done
  [ "$(kcat -b "$B" -C -t "$T" -p 0 -o beginning -c 5 -q | tr '\n' ' ')" = "none gzip snappy lz4 zstd " ]
}
groups() { [ "$(timeout 60 kcat -b "$B" -G "$T-group" -X auto.offset.reset=earliest -c 5 -q "$T" | wc -l)" = 5 ]; }
B=$1 T=$2
kcat -V | grep -o 'librdkafka [0-9.]*' | sed 's/^/version: /'
tell admin admin; tell codecs codecs; tell 'consumer groups' groups
