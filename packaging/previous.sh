#!/usr/bin/env bash
# Builds an earlier version of takhin and prints its class path, for tests that run it beside this one.
#   packaging/previous.sh            the previous release: the highest tag vMAJOR.MINOR.PATCH before HEAD, or else the first release
#   packaging/previous.sh COMMIT     that commit
# The jars are kept in the user's cache, for all clones. It fails in a clone that lacks the commit.
set -euo pipefail

first_release=49af00b69 # it has no tag

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
version=${1:-$(git -C "$root" tag --merged HEAD --no-contains HEAD --sort=version:refname | grep -Ex 'v[0-9]+\.[0-9]+\.[0-9]+' | tail -n 1 || echo $first_release)}
commit=$(git -C "$root" rev-parse -q --verify "$version^{commit}") || {
  echo "This clone does not have $version, which the tests of upgrades need: run git fetch --unshallow --tags" >&2
  exit 1
}
cache=${XDG_CACHE_HOME:-$HOME/.cache}/takhin/releases
jars=$cache/$commit
mkdir -p "$cache"
exec 9>"$jars.lock"
flock 9

if [[ ! -d $jars ]]; then
  printf 'Building takhin at %s ...\n' "$version" >&2
  build=$(mktemp -d "$jars.XXXX")
  trap 'rm -rf "$build"' EXIT
  git -C "$root" archive "$commit" | tar -x -C "$build"
  (cd "$build" && "$root/mvnw" -q -B -Dstyle.color=never -Dquick package) >&2 </dev/null 9>&-
  mkdir "$build/jars"
  cp "$build"/takhin-cli/target/quick/{takhin-cli-*.jar,lib/*.jar} "$build/jars"
  mv "$build/jars" "$jars"
fi
# Its own jars come first, because they replace classes of the libraries.
printf '%s:' "$jars"/takhin-*.jar
printf '%s\n' "$jars/*"
