#!/usr/bin/env bash
# Lists the libraries, plugins and npm packages that have a newer release. Exits 1 if there is one, unless its pom gives a reason for the older.
set -euo pipefail
cd "$(dirname "$0")/.."

status=0
mapfile -t poms < <(git ls-files '*pom.xml')
java testkit/testing/src/main/java/io/takhin/testing/ci/NewerReleases.java "${poms[@]}" || status=1
npm ci --silent
# These two only give their types to the web UI, so they have the releases that takhin-admin's pom takes from Maven Central.
if { npm outdated || true; } | tail -n +2 | grep -Ev '^(preact|uplot) '; then status=1; fi
exit $status
