# The commands without the daemon, for any Unix system with a JDK 25. Sourced by build.sh.
# shellcheck shell=bash disable=SC2154

build_client() {
  local tree=$work/client/takhin-client-$version artifact
  say "takhin-$version-client.tar.gz"
  rm -rf "$work/client"
  mkdir -p "$tree"/{bin,lib,legal}
  while read -r artifact; do
    cp "$work/jars/$artifact"-[0-9]*.jar "$tree/lib"
  done <"$packaging/client/jars.txt"
  cp "$packaging/client/takhin" "$tree/bin"
  cp "$packaging/jvm/cli.jvm" "$tree/lib/cli.jvm"
  cp -r "$app/legal/." "$tree/legal"
  copy_extras "$tree/share/man" "$tree/share/completions"
  stamp "$tree"
  tar -C "$work/client" --format=ustar --sort=name --owner=0 --group=0 --numeric-owner -cf - "takhin-client-$version" |
    gzip -n -9 >"$dist/takhin-$version-client.tar.gz"
  rm -rf "$work/client"
}
