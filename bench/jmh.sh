#!/usr/bin/env bash
# Measures the steps of a produce request separately (JMH): request parsing, validation, proposer, Raft log, apply.
#   jmh.sh [JMH OPTIONS]      for example: jmh.sh -i 10 -prof gc Proposer; jmh.sh -h lists them
# Writes to BENCH_DIR, which should be on a disk like that in production.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
source "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"

bench_java org.openjdk.jmh.Main -jvmArgsAppend "-Djava.io.tmpdir=$bench_dir" "$@"
