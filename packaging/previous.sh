#!/usr/bin/env bash
# Builds the previous release from its tag and prints its class path, for tests that run both releases together.
# That is the highest tag vMAJOR.MINOR.PATCH before HEAD. Exits 3 if there is none.
# The jars are kept in the user's cache, for all clones.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
tag=$(git -C "$root" tag --merged HEAD --no-contains HEAD --sort=version:refname 2>/dev/null | grep -Ex 'v[0-9]+\.[0-9]+\.[0-9]+' | tail -n 1) || {
  echo 'There is no previous release: this clone has no release tag before HEAD.' >&2
  exit 3
}
commit=$(git -C "$root" rev-parse "$tag^{commit}")
cache=${XDG_CACHE_HOME:-$HOME/.cache}/takhin/releases
jars=$cache/$commit
mkdir -p "$cache"
exec 9>"$jars.lock"
flock 9

if [[ ! -d $jars ]]; then
  printf 'Building release %s from commit %s ...\n' "$tag" "${commit:0:12}" >&2
  build=$(mktemp -d "$jars.XXXX")
  trap 'rm -rf "$build"' EXIT
  git -C "$root" archive "$commit" | tar -x -C "$build"
  (cd "$build" && ./mvnw -q -B -Dstyle.color=never -Dquick package) >&2 </dev/null 9>&-
  mkdir "$build/jars"
  cp "$build"/takhin-cli/target/quick/{takhin-cli-*.jar,lib/*.jar} "$build/jars"
  mv "$build/jars" "$jars"
fi
# Its own jars come first, because they replace classes of the libraries.
printf '%s:' "$jars"/takhin-*.jar
printf '%s\n' "$jars/*"
