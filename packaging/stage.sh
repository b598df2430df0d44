#!/usr/bin/env bash
# Collects all that a release publishes in target/release, from the packages of one or more architectures in target/dist.
# Needs helm, and buildah if there are images. GITHUB_REPOSITORY is the project's OWNER/NAME.
#   files    the packages, SBOMs, licences and the chart
#   maven    a Maven repository
#   image    the image for all architectures, as an OCI layout
# shellcheck disable=SC2154 # settings.sh sets them
set -euo pipefail

packaging=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
# shellcheck source=/dev/null
source "$packaging/steps/settings.sh"
repository=${GITHUB_REPOSITORY:?set it to OWNER/NAME}
staged=$root/target/release
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
rm -rf "$staged"
mkdir -p "$staged/files"
cd "$root"
shopt -s nullglob

find "$dist" -maxdepth 1 -type f ! -name SHA256SUMS ! -name '*.oci.tar' -exec cp -p -t "$staged/files" {} +

say 'the chart'
cp -R "$packaging/kubernetes/takhin" "$scratch/chart"
sed -i "s|^image: .*|image: ghcr.io/${repository,,}:$version|" "$scratch/chart/values.yaml"
helm package "$scratch/chart" --version "$version" --app-version "$version" -d "$staged/files" >/dev/null

# Writes a pom and sets $directory. The poms of the build won't do: the program is packaged after it, and users don't need its parent.
begin_artifact() { # NAME
  directory=$staged/maven/io/takhin/$1/$version
  mkdir -p "$directory"
  sed "s|@artifact@|$1|; s|@version@|$version|; s|@url@|https://github.com/$repository|; s|@testcontainers@|$(pom_value version.testcontainers)|" \
    "$packaging/maven/head.xml" "$packaging/maven/$1.xml" >"$directory/$1-$version.pom"
}

say 'the Maven artifacts'
plugins=org.apache.maven.plugins
./mvnw -B -q -DskipTests -Ddoclint=none -pl testkit/junit,testkit/testcontainers -am package \
  $plugins:maven-source-plugin:3.4.0:jar-no-fork $plugins:maven-javadoc-plugin:3.12.0:jar >&2
for module in takhin-junit takhin-testcontainers; do
  begin_artifact $module
  for kind in '' -sources -javadoc; do
    cp "testkit/${module#takhin-}/target/$module-$(pom_value version)$kind.jar" "$directory/$module-$version$kind.jar"
  done
done
begin_artifact takhin-program
programs=("$dist/takhin-$version"-linux-*64)
((${#programs[@]})) || die "target/dist has no single file of version $version: run packaging/build.sh"
for program in "${programs[@]}"; do
  install -D "$program" "$scratch/io/takhin/program/takhin"
  "$java_home/bin/jar" --create --no-compress --no-manifest --date "$(pom_value project.build.outputTimestamp)" \
    --file "$directory/takhin-program-$version-linux-${program##*-}.jar" -C "$scratch" io
done

images=("$dist/takhin-$version"-linux-*.oci.tar)
if ((${#images[@]})); then
  say 'the image'
  list=$(buildah manifest create "takhin-staged-$$")
  for image in "${images[@]}"; do buildah manifest add "$list" "oci-archive:$image" >/dev/null; done
  buildah manifest push --quiet --all --rm "$list" "oci:$staged/image:$version"
fi
