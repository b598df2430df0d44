# For publish.sh, which fills in the words between @.
project:
  name: takhin
  version: "@version@"
  description: A Kafka-compatible message broker that one person can operate
  authors: [The takhin authors]
  copyright: The takhin authors
  license: Apache-2.0
  languages:
    java: {groupId: io.takhin, version: "25"}
release:
  github:
    owner: "@owner@"
    name: "@name@"
    skipTag: true
    changelog: {external: CHANGELOG.md}
files:
  globs:
    - pattern: target/release/files/*
checksum:
  name: SHA256SUMS
signing:
  active: ALWAYS
  pgp: {active: ALWAYS, armored: true}
deploy:
  maven:
    mavenCentral:
      central:
        active: RELEASE
        url: https://central.sonatype.com/api/v1/publisher
        stagingRepositories: [target/release/maven]
        # This check would download a program. Maven Central makes the same one.
        verifyPom: false
