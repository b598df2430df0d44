#!/usr/bin/env bash
# Uses a rehearsed release in target/release as its users would: checks the signed checksums, runs the single file as a user who is
# not root, and tests the Spring example outside the clone, without takhin on the PATH. Run it as root.
# shellcheck disable=SC2154 # lib.sh sets them
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
staged=$root/target/release
# shellcheck source=/dev/null
source "$root/packaging/test/lib.sh"
version=$(ls "$staged/maven/io/takhin/takhin-program")

step 'signatures and checksums'
gpg --dearmor <"$staged/rehearsal.asc" >"$work/key.gpg"
quietly gpgv --keyring "$work/key.gpg" "$staged/signed/signatures/SHA256SUMS.sha256.asc" "$staged/signed/checksums/SHA256SUMS.sha256"
(cd "$staged/files" && sha256sum --quiet -c ../signed/checksums/SHA256SUMS.sha256)
equals "$(grep -c . "$staged/signed/checksums/SHA256SUMS.sha256")" "$(find "$staged/files" -type f | wc -l)"

step 'the single file, as another user'
[[ $(uname -m) == x86_64 ]] && arch=x64 || arch=arm64
install -d -o "$user" "$work/home"
install -o "$user" "$staged/files/takhin-$version-linux-$arch" "$work/home/takhin"
cd "$work"
start "HOME=$work/home" "$work/home/takhin" serve --dev --admin 127.0.0.1:0 --kafka 127.0.0.1:0 -o json
use released "HOME=$work/home" "$work/home/takhin"
stop

step 'the Spring example, with one dependency'
! command -v takhin >/dev/null || die 'takhin is on the PATH'
mkdir example
cp -R "$root/examples/spring-boot/src" example
sed "s|</project>|<repositories><repository><id>staged</id><url>file://$staged/maven</url></repository></repositories>&|" \
  "$root/examples/spring-boot/pom.xml" >example/pom.xml
# With a local repository of its own, so that neither an earlier takhin is used nor this one left behind.
quietly mvn -B -f example test "-Dtakhin.version=$version" "-Dmaven.repo.local=$work/repository" || die 'the example'
grep -q 'Tests run: [1-9]' "$work/quiet" || die 'the example ran no test'
equals "$(cd repository/io/takhin && echo *)" 'takhin-junit takhin-program'
echo "release: all tests passed in $SECONDS s"
