name: Soak
on:
  schedule: [{cron: "17 1 * * *"}]
  workflow_dispatch:
permissions: {contents: read}
jobs:
  soak:
    runs-on: ubuntu-24.04
    timeout-minutes: 330
    # The tests need the packages of Debian, and root for network namespaces and mounts.
    container: {image: "debian:13", options: --privileged --init}
    steps:
      - run: apt-get update -qq && apt-get install -y -qq git ca-certificates procps bzip2
      - uses: actions/checkout@v5
        with: {fetch-depth: 0, persist-credentials: false}
      - uses: actions/setup-java@v5
        with: {distribution: temurin, java-version: 25, check-latest: true}
      - uses: actions/setup-node@v5
        with: {node-version: 26}
      - uses: mamba-org/setup-micromamba@v2
      - run: git config --global safe.directory "$PWD" && .ci/run soak 4h
      - if: failure()
        uses: actions/upload-artifact@v4
        with: {name: soak, path: target/soak}
