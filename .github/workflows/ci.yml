name: CI
on:
  push: {branches: [main]}
  pull_request:
  workflow_call:
permissions: {contents: read}
jobs:
  linux:
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
        shard: [1/4, 2/4, 3/4, 4/4]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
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
      - uses: azure/setup-helm@v4
      - run: git config --global safe.directory "$PWD" && .ci/run shard ${{ matrix.shard }}
  workflows:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v5
        with: {persist-credentials: false}
      - run: go run github.com/rhysd/actionlint/cmd/actionlint@v1.7.12
  macos:
    runs-on: macos-15
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with: {fetch-depth: 0, persist-credentials: false}
      - uses: actions/setup-java@v5
        with: {distribution: temurin, java-version: 25, check-latest: true}
      - run: /bin/bash examples/quickstart.sh
  packages:
    strategy:
      fail-fast: false
      matrix: {runner: [ubuntu-24.04, ubuntu-24.04-arm]}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with: {fetch-depth: 0, persist-credentials: false}
      - uses: actions/setup-java@v5
        with: {distribution: temurin, java-version: 25, check-latest: true}
      - run: sudo apt-get update -qq && sudo apt-get install -y -qq zlib1g-dev rpm cpio man-db buildah skopeo
      - run: sudo --preserve-env=JAVA_HOME packaging/build.sh ${{ github.ref_type == 'tag' && '--release' || '--fast' }} all rpm oci
      - run: sudo packaging/test/install.sh
      - run: packaging/test/compose.sh
      - run: >-
          sudo --preserve-env=JAVA_HOME ./mvnw -B verify -pl testkit/testcontainers -am -Dtakhin.image=takhin:tested
          -Dit.test=TakhinContainerIT -Dfailsafe.failIfNoSpecifiedTests=false
      - if: github.ref_type == 'tag'
        uses: actions/upload-artifact@v4
        with: {name: "${{ matrix.runner }}", path: target/dist}
