# Sets $java_home to a JDK 25, or exits with the steps that install one. Sourced by ./takhin and ./mvnw.
# It must work with bash 3.2 and the BSD tools of macOS.
# shellcheck shell=bash

is_jdk_25() {
  [[ -x $1/bin/java && -x $1/bin/javac && -r $1/release && $(<"$1/release") == *JAVA_VERSION=\"25[.\"]* ]]
}

explain_jdk_25() {
  echo 'takhin: no JDK 25 found in JAVA_HOME, in JAVA25_HOME or in the usual directories.'
  if [[ $OSTYPE == darwin* ]]; then
    echo 'Install it with: brew install --cask temurin@25'
  elif command -v dnf >/dev/null; then
    echo 'Install it with: sudo dnf install java-25-openjdk-devel'
  elif command -v apt-get >/dev/null; then
    echo 'Install it with: sudo apt-get install openjdk-25-jdk-headless'
    echo 'Debian 12 lacks that package: add the repository described at https://adoptium.net/installation/linux, and install temurin-25-jdk.'
  fi
  echo 'Or unpack a JDK 25 from https://adoptium.net/temurin/releases, and set JAVA25_HOME to its directory.'
}

java_home=
for jdk in "${JAVA_HOME:-}" "${JAVA25_HOME:-}" /usr/lib/jvm/* /opt/*jdk* "${HOME:-/}"/.sdkman/candidates/java/* "${HOME:-/}"/.jdks/* \
  {,"${HOME:-/}"}/Library/Java/JavaVirtualMachines/*/Contents/Home {/opt/homebrew,/usr/local}/opt/openjdk*/libexec/openjdk.jdk/Contents/Home; do
  if is_jdk_25 "$jdk"; then
    java_home=$jdk
    break
  fi
done
if [[ -z $java_home ]]; then
  explain_jdk_25 >&2
  exit 1
fi
