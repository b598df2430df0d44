#!/usr/bin/env bash
# Runs the class NAMEMeasurement of bench/java, which uses the fixtures of the tests, and prints its figures.
#   measure.sh NAME [JVM OPTION...]     for example: measure.sh WebUi -Dtakhin.tabs=20; without a name it lists them
# The comment at the top of each class has its options. If TAKHIN is set, that program runs the nodes.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
source "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"

classes=$(find "$bench_root/bench/java/src/test/java" -name '*Measurement.java' -printf '%P\n' | sed 's/\.java$//; s:/:.:g')
class=$(grep -x ".*\.${1:-}Measurement" <<<"$classes") ||
  die "usage: measure.sh NAME [JVM OPTION...], where NAME is one of: $(sed 's/.*\.//; s/Measurement$//' <<<"$classes" | sort | xargs)"
shift
# The start cache is made before the first node starts, because making it later would disturb the measurement.
bench_java -Xmx1g -Dtakhin.startCache=true ${TAKHIN:+"-Dtakhin.program=$(realpath "$TAKHIN")"} "$@" "$class" "$bench_dir"
