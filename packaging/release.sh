#!/usr/bin/env bash
# Makes a release from a clean main, without publishing it. RELEASING.md explains the steps.
#   packaging/release.sh VERSION NEXT     for example 0.3.0 0.4.0
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
cd "$root"
say() { printf 'release: %s\n' "$*" >&2; }
die() {
  say "$*"
  exit 1
}

(($# == 2)) || die 'usage: packaging/release.sh VERSION NEXT'
version=$1 next=$2
for number in "$version" "$next"; do
  [[ $number =~ ^[0-9]+\.[0-9]+\.[0-9]+$ ]] || die "\"$number\" is not a version: expected MAJOR.MINOR.PATCH"
done
[[ -z $(git status --porcelain) ]] || die 'the working tree has changes: commit or stash them'
! git rev-parse -q --verify "refs/tags/v$version" >/dev/null || die "tag v$version exists"
grep -q '^## \[Unreleased\]$' CHANGELOG.md || die 'CHANGELOG.md has no section [Unreleased]'

# Now, not after an hour of tests.
# shellcheck disable=SC1091,SC2034 # settings.sh uses the variables
(packaging=$root/packaging && source packaging/steps/settings.sh && release=yes && check_runtime)

set_version() {
  sed -i -E "/<artifactId>takhin(-daemon)?<\/artifactId>/{n;s:<version>[^<]*<:<version>$1<:}" {,.mvn/*/,*/,*/*/}pom.xml
  sed -i "s:<takhin.version>[^<]*:<takhin.version>$1:" examples/*/pom.xml
}

say "setting version $version"
set_version "$version"
sed -i "s:<version>[^<]*:<version>$version:" docs/guides/testing.md
sed -i "s|\(<project.build.outputTimestamp>\)[^<]*|\1$(date -u +%FT00:00:00Z)|" pom.xml
sed -Ei "s/^(version: |appVersion: \")[0-9.]+/\1$version/" packaging/kubernetes/takhin/Chart.yaml
git grep -lE 'takhin:[0-9]+\.[0-9]+\.[0-9]+' docs packaging | xargs sed -Ei "s/takhin:[0-9]+\.[0-9]+\.[0-9]+/takhin:$version/"
sed -i "s/^## \[Unreleased\]$/## [Unreleased]\n\n## [$version] - $(date -u +%F)/" CHANGELOG.md

say 'running every check, the upgrade from the previous release in every order of nodes, and this release beside a newer one'
./mvnw -B verify -Pall -Dtakhin.release="$version" -Dtakhin.orders=all
git add takhin-cli/src/test/resources/{formats,public-names}
git commit -qam "Release $version"
git tag -a "v$version" -m "takhin $version"

say 'building packages'
packaging/build.sh --release

say "setting version $next-SNAPSHOT"
set_version "$next-SNAPSHOT"
git commit -qam "Begin $next"

say "done. To publish: git push --follow-tags"
