#!/usr/bin/env bash
# Makes the archive of a released commit in a new directory beside this script; see README.md.
#   make.sh COMMIT     after mvn test-compile, on Linux with libfaketime; it takes some minutes
# If TAKHIN is the program of that commit, it runs the nodes; with its start cache they start sooner.
set -euo pipefail
umask 077

commit=${1:?usage: make.sh COMMIT}
here=$(cd "$(dirname "$0")" && pwd)
root=$(git -C "$here" rev-parse --show-toplevel)
archive=$here/$commit
[[ ! -e $archive/data.tar.gz ]] || { echo "$archive exists, and an archive is never replaced" >&2; exit 4; }

program=$("$root/packaging/previous.sh" "$commit")
harness=$root/takhin-cli/target/test-classes:$root/takhin-daemon/app/target/test-classes:$root/testkit/junit/target/classes
streams=$(find ~/.m2/repository/org/apache/kafka/kafka-streams -name 'kafka-streams-*.jar' | sort -V | tail -n 1)
faketime=$(find /usr/lib -name libfaketime.so.1 -print -quit)
java=(java "@$root/packaging/jvm/access.jvm" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx384m)
serve=("${java[@]}" "@$root/packaging/jvm/serve.jvm" -cp "$program" io.takhin.cli.Main serve)
[[ -z ${TAKHIN:-} ]] || serve=("$TAKHIN" serve)

work=/tmp/takhin-archive
mkdir "$work"
cd "$work"
# The clock is eleven years behind, so every run of the test shows that it does not depend on the date.
env LD_PRELOAD="${faketime:?install libfaketime}" FAKETIME=-11y FAKETIME_CACHE_DURATION=2000000000 \
  FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0 NO_FAKE_STAT=1 \
  "${java[@]}" -cp "$program:$harness" io.takhin.cli.archive.ArchiveMaker \
  "${serve[@]}" -- \
  "${java[@]}" -cp "$program:$streams" "$here/Totals.java"

rm -r logs node-[234] node-[234].yaml restored-*/ secrets/{join,cluster.pem}
umask 022
mkdir -p "$archive"
tar --create --sparse --sort=name --owner=0 --group=0 --numeric-owner --exclude=admin.sock -- * | gzip -9n >"$archive/data.tar.gz"
cd "$archive"
rm -r "$work"
sha256sum data.tar.gz >SHA256SUMS
echo "Add this to PinnedFilesTest: $(sha256sum SHA256SUMS)"
