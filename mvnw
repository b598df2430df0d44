#!/usr/bin/env bash
# The Maven wrapper: runs Maven on a JDK 25 with the given arguments.
# It uses the installed Maven if that is 3.10 or newer, and otherwise downloads the release below into ~/.m2/wrapper once.
# MVNW_URL names a mirror's copy of that release. It must work with bash 3.2 and the BSD tools of macOS.
set -eu

version=3.10.3
sha512=7d3df2acfb4fd2a6e0e2bd19509e336484cc7c205e6c26bdba4cf5656a6513ee64d97e8de0350eb484b8e905c9b4b0058b9a14086293fed788599b593a3c16ff
url=${MVNW_URL:-https://archive.apache.org/dist/maven/maven-3/$version/binaries/apache-maven-$version-bin.tar.gz}

# shellcheck source=.mvn/jdk.sh
source "$(dirname "${BASH_SOURCE[0]}")/.mvn/jdk.sh"
# shellcheck disable=SC2154 # jdk.sh sets it
export JAVA_HOME=$java_home
# Without these options, the JDK warns about Maven's own libraries at each start.
export MAVEN_OPTS="--sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED ${MAVEN_OPTS:-}"

die() {
  printf 'takhin: %s\n' "$1" >&2
  exit 1
}

download() { # DIRECTORY
  local sum=(sha512sum)
  command -v sha512sum >/dev/null || sum=(shasum -a 512)
  mkdir -p "${1%/*}"
  work=$(mktemp -d "$1.XXXXXX")
  trap 'rm -rf "$work"' EXIT
  printf 'takhin: downloading Maven %s ...\n' $version >&2
  if command -v curl >/dev/null; then curl -fsSL "$url"; else wget -qO- "$url"; fi >"$work/archive" ||
    die "could not download $url with curl or wget; install Maven 3.10 or newer instead"
  [[ $("${sum[@]}" <"$work/archive") == "$sha512"* ]] || die "$url has the wrong checksum"
  tar -xzf "$work/archive" -C "$work"
  [[ -d $1 ]] || mv "$work/${1##*/}" "${1%/*}"
  rm -rf "$work"
}

if [[ $(mvn -B --version 2>/dev/null) =~ Apache\ Maven\ (3\.[1-9][0-9]|[4-9]) ]]; then
  exec mvn "$@"
fi
home=${MAVEN_USER_HOME:-$HOME/.m2}/wrapper/apache-maven-$version
[[ -d $home ]] || download "$home"
exec "$home/bin/mvn" "$@"
