#!/usr/bin/env bash
# Builds the packages, into target/dist.
#   packaging/build.sh [--fast] [--built] [--release] [TARGET...]
#     image    the application's directory with its own Java runtime and caches, in target/package/app
#     deb      takhin_<version>_<arch>.deb
#     tar      takhin-<version>-linux-<arch>.tar.gz
#     single   takhin-<version>-linux-<arch>, one executable file
#     client   takhin-<version>-client.tar.gz, the commands without the daemon, for macOS and other Unix systems with a JDK 25
#     rpm      takhin-<version>-1.<arch>.rpm
#     oci      takhin-<version>-linux-<arch>.oci.tar, a container image; BASE sets the base image
#     all      deb, tar, single and client, with the SBOM, the licences and SHA256SUMS (the default)
#   --fast     for tests of the packages: little compression and a short training of the AOT caches, so a daemon warms up more slowly
#   --built    package the jars that `./mvnw verify -Prelease` has built in this clone, instead of compiling them again
#   --release  refuse a JDK that is older than packaging/gaps.txt allows, instead of warning
# PACKAGE_VERSION overrides the version of the pom. CACHES is a directory with the AOT caches of an earlier build of the
# same sources: training is not reproducible (docs/design/packages.md).
# Needs a JDK 25, gcc, make, binutils, zlib1g-dev and dpkg; for rpm the package rpm, for oci buildah.
# shellcheck disable=SC2034,SC2154 # the steps use and set them
set -euo pipefail

packaging=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
for part in settings jars image train archives client; do
  # shellcheck source=/dev/null
  source "$packaging/steps/$part.sh"
done

targets=()
for word in "$@"; do
  case $word in
    --fast) fast=yes ;;
    --built) built=yes ;;
    --release) release=yes ;;
    image | deb | tar | single | client | rpm | oci) targets+=("$word") ;;
    all) targets+=(deb tar single client) ;;
    *) die "unknown target \"$word\"; see the comment in packaging/build.sh" ;;
  esac
done
((${#targets[@]})) || targets=(deb tar single client)

check_runtime
mkdir -p "$work" "$dist"
exec 8>"$work/lock"
flock -n 8 || { say 'another build of packages is running; waiting for it' && flock 8; }

build_image
for target in "${targets[@]}"; do
  [[ $target == image ]] || "build_$target"
done
write_checksums
