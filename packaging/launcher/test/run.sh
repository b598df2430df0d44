#!/usr/bin/env bash
# Tests of the built launcher and of the single file's stub: test/run.sh DIRECTORY, with a JDK 25 in JAVA25_HOME or JAVA_HOME.
# The test installation has a small program instead of takhin, and the JDK instead of the linked runtime.
set -euo pipefail

built=$(cd "$1" && pwd)
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
work=$(mktemp -d)
trap 'chmod -R u+w "$work"; rm -rf "$work"' EXIT
failures=0
java_home=${JAVA25_HOME:-${JAVA_HOME:?name a JDK 25 in JAVA25_HOME or JAVA_HOME}}

fail() {
  printf 'FAILED %s: %s\n' "$test" "$*" >&2
  failures=$((failures + 1))
}
equals() { [[ $1 == "$2" ]] || fail "expected '$2', was '$1'"; }
has() { grep -qxF -- "$2" <<<"$1" || fail "no line '$2' in: $1"; }
lacks() { ! grep -qF -- "$2" <<<"$1" || fail "unexpected '$2' in: $1"; }
hex() { printf %s "$1" | od -An -tx1 -v | tr -d ' \n'; }

app=$work/app
mkdir -p "$app"/{bin,lib,jvm,classes}
cp "$built/takhin" "$app/bin"
ln -s "$java_home" "$app/runtime"
"$java_home/bin/javac" -d "$app/classes" "$here/Main.java"
"$java_home/bin/jar" --create --file "$app/lib/program.jar" -C "$app/classes" .
rm -r "$app/classes"
printf '# a comment\n\n-Xmx64m\n-Xlog:disable\n' >"$app/jvm/cli.jvm"
printf -- '-Dlevel=access\n' >"$app/jvm/access.jvm"
printf -- '-Dlevel=serve\n-Xlog:disable\n' >"$app/jvm/serve.jvm"
printf -- '-Dcores=few\n' >"$app/jvm/few-cores.jvm"
list_files() { (cd "$app" && stat -c '%s %Y %n' lib/program.jar >files); }
list_files
takhin=$app/bin/takhin

test='limits of control groups'
mkdir "$work/machine"
"$built/machine_test" "$work/machine" || fail 'see above'

test='words arrive as they are'
out=$("$takhin" one '' 'two words' '@file' '-Xmx1g' '*' 'ünï')
equals "$(grep ^word <<<"$out")" "$(for word in one '' 'two words' '@file' '-Xmx1g' '*' 'ünï'; do echo "word $(hex "$word")"; done)"

test='words are UTF-8 without a locale'
has "$(env -i "$takhin" 'ünï' 2>&1)" "word $(hex 'ünï')"
has "$(env -i LC_ALL=C "$takhin" 'ünï' 2>&1)" "word $(hex 'ünï')"

test='a client has the options of clients alone'
out=$(TAKHIN_JAVA_OPTS=-Dmine JAVA_TOOL_OPTIONS=-Dtool JDK_JAVA_OPTIONS=-Djdk _JAVA_OPTIONS=-Dold "$takhin" topic list 2>&1)
has "$out" 'option -Xmx64m'
for option in -Dmine -Dtool -Djdk -Dold -Dlevel 'Picked up'; do lacks "$out" "$option"; done

test='a client is told which streams are terminals'
has "$("$takhin" topic list </dev/null 2>/dev/null)" 'option -Dtakhin.terminals='

test='no file takes the place of a closed standard input'
has "$("$takhin" read <<<A)" 'input 65'
has "$("$takhin" read <&- 2>&1)" 'Exception in thread "main" java.io.IOException: Bad file descriptor'

test='a deleted working directory is one clear error'
status=0
out=$(mkdir "$work/gone" && cd "$work/gone" && rmdir "$work/gone" && "$takhin" topic list 2>&1) || status=$?
equals "$status $out" '2 takhin: the working directory was deleted; change to another one'

test='serve has its own options, and those of its user after them'
out=$(TAKHIN_JAVA_OPTS=$' -Dmine=1\t-Xmx200m ' "$takhin" serve)
equals "$(grep -E '^option -D(level|mine)' <<<"$out")" $'option -Dlevel=access\noption -Dlevel=serve\noption -Dmine=1'
equals "$(grep '^option -Xmx' <<<"$out" | tail -1)" 'option -Xmx200m'

test='options may stand before serve'
for words in '-v serve' '--output json serve' '--output=json -v serve'; do
  # shellcheck disable=SC2086 # words
  has "$("$takhin" $words)" 'option -Dlevel=serve'
done
for words in '-v topic list' 'help serve' 'topic serve'; do
  # shellcheck disable=SC2086 # words
  lacks "$("$takhin" $words)" 'option -Dlevel=serve'
done

test='the most run commands have a cache of their own'
printf 'version\ntopic list\n' >"$app/quick"
touch "$app/quick.aot" "$app/cli.aot"
for words in 'version' 'version -o json' 'topic list --internal'; do
  # shellcheck disable=SC2086 # words
  has "$("$takhin" $words)" "option -XX:AOTCache=$app/quick.aot"
done
for words in 'topic' 'topic listing' 'list topic' '-v topic list'; do
  # shellcheck disable=SC2086 # words
  has "$("$takhin" $words)" "option -XX:AOTCache=$app/cli.aot"
done
rm "$app"/quick "$app"/*.aot

test='the heap of serve follows the memory of the machine'
mib=$(awk '/^MemTotal/ {print int($2 / 1024 / 4)}' /proc/meminfo)
heap=$(sed -n 's/^option -Xmx\(.*\)m$/\1/p' <<<"$("$takhin" serve)")
((heap >= 128 && heap <= 4096 && heap <= mib)) || fail "$heap MiB, expected a quarter: $mib"

test='on few cores serve takes the collector that needs none of its own'
for cores in 1 2; do
  (($(nproc) >= cores)) || continue
  out=$(taskset -c "0-$((cores - 1))" "$takhin" serve)
  has "$out" 'option -XX:+UseSerialGC'
  heap=$(sed -n 's/^option -Xmx\(.*\)m$/\1/p' <<<"$out")
  ((heap >= 128 && heap <= 1024)) || fail "$heap MiB of heap"
  has "$out" "option -Xmn$(((heap > 384 ? 384 : heap) / 6))m"
  has "$out" 'option -Dcores=few'
done
out=$(TAKHIN_JAVA_OPTS='-Da=b -XX:+UseParallelGC' "$takhin" serve)
lacks "$out" UseSerialGC
lacks "$out" UseG1GC
lacks "$out" Xmn
out=$(TAKHIN_JAVA_OPTS=-XX:-UseStringDeduplication taskset -c 0 "$takhin" serve)
has "$out" 'option -XX:+UseSerialGC'
lacks "$("$takhin" topic list)" GC

test='exit codes'
for code in 0 1 10 143; do
  status=0
  "$takhin" exit "$code" >/dev/null || status=$?
  equals "$status" "$code"
done

test='SIGTERM, SIGINT, and the name of the process'
for signal in TERM:143 INT:130; do
  # Background jobs inherit an ignored SIGINT, which bash can't restore.
  coproc program { exec env --default-signal=INT "$takhin" serve wait; }
  pid=$program_PID
  exec {from}<&"${program[0]}"
  while read -rt 20 -u "$from" line && [[ $line != ready ]]; do :; done
  equals "$(<"/proc/$pid/comm")" takhin
  equals "$(wc -l </proc/"$pid"/task/"$pid"/children)" 0
  kill -s "${signal%:*}" "$pid"
  status=0
  wait "$pid" || status=$?
  equals "$status" "${signal#*:}"
  read -rt 5 -u "$from" line || line=
  equals "$line" closed
  exec {from}<&-
done

test='symbolic links, PATH, and a moved directory'
mkdir "$work/links"
ln -s "$takhin" "$work/links/first"
ln -s first "$work/links/second"
has "$("$work/links/second" x)" 'word 78'
has "$(cd / && PATH=$work/links:$PATH first x)" 'word 78'
mv "$app" "$work/a moved directory"
has "$("$work/a moved directory/bin/takhin" x)" 'word 78'
mv "$work/a moved directory" "$app"

test='a cache is used when the files are those it was made from'
touch "$app/cli.aot" "$app/serve.aot"
option=-XX:AOTCache=$app/cli.aot
has "$("$takhin" x)" "option $option"
touch -d @5 "$app/lib/program.jar"
out=$("$takhin" x 2>"$work/err")
lacks "$out" AOTCache
equals "$(<"$work/err")" ''
out=$("$takhin" serve 2>"$work/err")
lacks "$out" AOTCache
grep -q 'starting without caches' "$work/err" || fail "serve prints no note: $(<"$work/err")"
list_files
has "$("$takhin" x)" "option $option"
printf x >>"$app/lib/program.jar"
touch -d @5 "$app/lib/program.jar"
lacks "$("$takhin" x)" AOTCache

test='a damaged installation says so'
for file in files jvm/cli.jvm runtime; do
  mv "$app/$file" "$work/away"
  status=0
  out=$("$takhin" x 2>&1) || status=$?
  equals "$status" 1
  [[ $out == takhin:*'install takhin again.' ]] || fail "$out"
  mv "$work/away" "$app/$file"
done

# Creates a single file: a stub, an archive of the installation, a trailer.
list_files
single=$work/takhin
tar -C "$work" --format=ustar --numeric-owner -czf "$work/app.tar.gz" app
make_single() { # ARCHIVE ID FILE
  cat "$built/single" "$1" >"$3"
  printf 'takhin-archive-1%016x%s' "$(stat -c %s "$1")" "$2" >>"$3"
  chmod +x "$3"
}
id=0123456789abcdef0123456789abcdef
make_single "$work/app.tar.gz" "$id" "$single"
export HOME=$work/home
unset XDG_CACHE_HOME TAKHIN_CACHE_DIR
mkdir "$HOME"
cache=$HOME/.cache/takhin

test='four first starts at once'
for i in 1 2 3 4; do "$single" exit 7 >"$work/out.$i" 2>&1 & done
for job in $(jobs -p); do
  status=0
  wait "$job" || status=$?
  equals "$status" 7
done
equals "$(ls -A "$cache")" "$id"$'\n'"$id.lock"$'\nunpacking'

test='a first start does not wait for a program that runs'
mkdir -m 700 "$work/used"
exec {lock}>"$work/used/$id.lock"
flock -s "$lock"
has "$(TAKHIN_CACHE_DIR=$work/used timeout 60 "$single" x {lock}>&-)" "option -XX:AOTCache=$work/used/$id/cli.aot"
exec {lock}>&-

test='programs that stay alive start together after a first start was killed'
mkdir -m 700 "$work/killed"
mkdir -p "$work/killed/$id.partial/bin"
echo 'half a program' >"$work/killed/$id.partial/bin/takhin"
flock --no-fork "$work/killed/unpacking" sh -c "touch '$work/held'; exec sleep 600" &
holder=$!
until [[ -e $work/held ]]; do sleep 0.05; done
running=()
for i in 1 2 3; do
  : >"$work/out.$i"
  TAKHIN_CACHE_DIR=$work/killed "$single" wait >"$work/out.$i" 2>&1 &
  running+=($!)
done
{ kill -KILL "$holder" && wait "$holder"; } 2>/dev/null || true
deadline=$((SECONDS + 120))
until [[ $(cat "$work"/out.[123] | grep -cx ready) == 3 ]] || ((SECONDS > deadline)); do sleep 0.05; done
equals "$(cat "$work"/out.[123] | grep -cx ready)" 3
kill "${running[@]}"
wait

test='files are unpacked with their times, so that caches count'
has "$("$single" x)" "option -XX:AOTCache=$cache/$id/cli.aot"

test='a directory that others may write to is not used'
chmod 777 "$cache"
has "$("$single" x)" "option -XX:AOTCache=/var/tmp/takhin-$(id -u)/$id/cli.aot"
chmod 700 "$cache"
rm -rf "/var/tmp/takhin-$(id -u)/$id" "/var/tmp/takhin-$(id -u)/$id.lock"
rmdir --ignore-fail-on-non-empty "/var/tmp/takhin-$(id -u)"

test='the directory can be chosen'
has "$(TAKHIN_CACHE_DIR=$work/chosen "$single" x)" "option -XX:AOTCache=$work/chosen/$id/cli.aot"

test='a new version removes one that nobody uses, and no other'
old=11111111111111111111111111111111
held=22222222222222222222222222222222
mkdir "$cache/$old" "$cache/$held"
touch -d '8 days ago' "$cache/$old.lock" "$cache/$held.lock"
exec {lock}<"$cache/$held.lock"
flock -s "$lock"
next=33333333333333333333333333333333
make_single "$work/app.tar.gz" "$next" "$work/next"
"$work/next" x >/dev/null
equals "$(ls -A "$cache")" "$(printf '%s\n' {"$id","$held","$next"}{,.lock} unpacking | sort)"
exec {lock}<&-

test='a damaged file says so and leaves nothing behind'
head -c 3000 "$work/app.tar.gz" >"$work/cut.tar.gz"
tail -c +3001 "$work/app.tar.gz" | tr '\000-\377' '\001-\377\000' >>"$work/cut.tar.gz"
make_single "$work/cut.tar.gz" 44444444444444444444444444444444 "$work/damaged"
status=0
out=$("$work/damaged" x 2>&1) || status=$?
equals "$status $out" '1 takhin: this file is damaged: download it again.'
[[ ! -e $cache/44444444444444444444444444444444 && ! -e $cache/44444444444444444444444444444444.partial ]] || fail 'a directory was not removed'
head -c -1000 "$single" >"$work/short"
chmod +x "$work/short"
status=0
out=$("$work/short" x 2>&1) || status=$?
equals "$status $out" '1 takhin: this file is incomplete: download it again.'

((failures == 0)) || exit 1
echo 'launcher: all tests passed'
