#!/usr/bin/env bash
# Signs and publishes what stage.sh has collected. RELEASING.md lists the accounts and variables that this needs.
#   packaging/publish.sh --rehearse    signs with a throwaway key, whose public part is target/release/rehearsal.asc, and uploads nothing
#   packaging/publish.sh TAG
# shellcheck disable=SC2154 # settings.sh sets them
set -euo pipefail

packaging=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
# shellcheck source=/dev/null
source "$packaging/steps/settings.sh"
repository=${GITHUB_REPOSITORY:?set it to OWNER/NAME}
staged=$root/target/release
cd "$root"
[[ -d $staged/maven/io/takhin/takhin-program/$version ]] || die "version $version is not staged: run packaging/stage.sh"

jreleaser() {
  sed "s|@owner@|${repository%/*}|; s|@name@|${repository#*/}|; s|@version@|$version|" "$packaging/jreleaser.yml" >"$staged/jreleaser.yml"
  ./mvnw -B -N org.jreleaser:jreleaser-maven-plugin:1.23.0:full-release \
    "-Djreleaser.config.file=$staged/jreleaser.yml" "-Djreleaser.output.directory=$staged/signed" "$@"
}

if [[ ${1:-} == --rehearse ]]; then
  keys=$(mktemp -d)
  trap 'gpgconf --homedir "$keys" --kill all; rm -rf "$keys"' EXIT
  gpg=(gpg --homedir "$keys" --quiet --batch --pinentry-mode loopback --passphrase rehearsal)
  "${gpg[@]}" --quick-generate-key rehearsal rsa3072 sign 1d
  JRELEASER_GPG_PUBLIC_KEY=$("${gpg[@]}" --armor --export | tee "$staged/rehearsal.asc")
  JRELEASER_GPG_SECRET_KEY=$("${gpg[@]}" --armor --export-secret-keys)
  export JRELEASER_GPG_PUBLIC_KEY JRELEASER_GPG_SECRET_KEY JRELEASER_{GPG_PASSPHRASE,GITHUB_TOKEN,MAVENCENTRAL_{USERNAME,PASSWORD}}=rehearsal
  jreleaser -Djreleaser.dry.run=true
  exit
fi

[[ ${1:-} == "v$version" && $version != *-SNAPSHOT ]] || die "expected --rehearse, or the tag of a release with version $version"
for each in x64 arm64; do
  [[ -r $dist/takhin-$version-linux-$each && -r $dist/takhin-$version-linux-$each.oci.tar ]] || die "the packages for $each are missing"
done
registry=ghcr.io/${repository,,}
skopeo copy --all "oci:$staged/image:$version" "docker://$registry:$version"
helm push "$staged/files/takhin-$version.tgz" "oci://${registry%/*}/charts"
# Last, because nothing can be taken back from Maven Central.
jreleaser
