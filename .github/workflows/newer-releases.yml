name: Newer releases
on:
  schedule: [{cron: "43 5 * * 1"}]
  workflow_dispatch:
permissions: {contents: read}
jobs:
  report:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v5
        with: {persist-credentials: false}
      - uses: actions/setup-java@v5
        with: {distribution: temurin, java-version: 25}
      - uses: actions/setup-node@v5
        with: {node-version: 26}
      - run: set -o pipefail && .ci/newer-releases.sh | sed 's/^/    /' | tee -a "$GITHUB_STEP_SUMMARY"
        shell: bash
