# Shared settings and functions of the steps. Sourced by build.sh.
# shellcheck shell=bash disable=SC2034,SC2154 # the steps use these

root=$(cd "$packaging/.." && pwd)
work=$root/target/package
dist=$root/target/dist
app=$work/app
fast=no
built=no
release=no

say() { printf 'packaging: %s\n' "$*" >&2; }
die() {
  say "$*"
  exit 1
}

for tool in gcc make ld strip tar gzip flock; do
  command -v "$tool" >/dev/null || die "$tool is missing: apt-get install gcc make binutils zlib1g-dev"
done

pom_value() { sed -n "s:.*<$1>\(.*\)</$1>.*:\1:p" "$root/pom.xml" | head -1; }

version=${PACKAGE_VERSION:-$(pom_value version)}
# The modification time of all files, for reproducible builds. The AOT caches depend on it (see train.sh).
SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(date -d "$(pom_value project.build.outputTimestamp)" +%s)}
export SOURCE_DATE_EPOCH TZ=UTC LC_ALL=C.UTF-8
umask 022

case $(uname -m) in
  x86_64) arch=x64 deb_arch=amd64 ;;
  aarch64) arch=arm64 deb_arch=arm64 ;;
  *) die "there are packages for x86_64 and aarch64 only" ;;
esac
name=takhin-$version-linux-$arch

for home in "${JAVA_HOME:-}" "${JAVA25_HOME:-}" /usr/lib/jvm/* /opt/*jdk*; do
  if [[ -x $home/bin/jlink && -r $home/release ]] && grep -q '^JAVA_VERSION="25[".]' "$home/release"; then
    java_home=$home
    break
  fi
done
[[ -n ${java_home:-} ]] || die "no JDK 25 in JAVA_HOME, JAVA25_HOME or under /usr/lib/jvm: install one (temurin-25-jdk) or set JAVA_HOME"

# Sets the modification time of a file or directory tree.
stamp() { find "$@" -exec touch -h -d "@$SOURCE_DATE_EPOCH" {} +; }

# The oldest Java runtime that a release may contain.
runtime_floor() { awk '$1 == "java" { print $2 }' "$packaging/gaps.txt"; }

# Refuses an older runtime for a release. Other builds only warn, so that they work with the JDK that a machine has.
check_runtime() {
  local found floor
  found=$(sed -n 's/^JAVA_VERSION="\(.*\)"$/\1/p' "$java_home/release")
  floor=$(runtime_floor)
  [[ -n $floor ]] || die 'packaging/gaps.txt has no line for java'
  ! printf '%s\n' "$floor" "$found" | sort -C -V || return 0
  [[ $release == no ]] || die "Java $found in $java_home has known vulnerabilities: a release needs $floor or newer; set JAVA_HOME"
  say "warning: Java $found has known vulnerabilities that $floor fixes (packaging/gaps.txt); do not publish these packages"
}
