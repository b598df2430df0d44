# The application's jars. Sourced by build.sh.
# shellcheck shell=bash disable=SC2154,SC2164

# Built by Maven: the jars, the sources of picocli, and the SBOM. Holds the lock of ./takhin, because both use target/quick.
run_maven() {
  say 'building the jars'
  mkdir -p "$root/target/app"
  (
    flock 9
    cd "$root"
    # Also delete the classes: Maven keeps those of deleted sources and resources.
    rm -rf takhin-*/{,*/}target/quick/classes takhin-cli/target/quick/{lib,sources,sbom.json}
    ./mvnw -q -B -Dstyle.color=never -Dquick -Prelease package >&2 </dev/null 9>&-
    copy_jars takhin-cli/target/quick
  ) 9>"$root/target/app/lock"
}

copy_jars() { # BUILD_DIRECTORY_OF_THE_CLI
  [[ -r $1/sbom.json ]] || die "$1 has no sbom.json: run ./mvnw verify -Prelease first"
  rm -rf "$work/jars"
  mkdir -p "$work/jars"
  cp "$1"/takhin-cli-*.jar "$1"/lib/*.jar "$work/jars"
  cp "$1"/sources/picocli-*-sources.jar "$1/sbom.json" "$work"
}

# The AOT caches of JDK 25 exclude class files older than Java 6, and picocli's jar has Java 5 class files. So picocli is compiled from source for Java 25.
compile_picocli() {
  local sources classes=$work/picocli stock
  sources=$(echo "$work"/picocli-*-sources.jar)
  stock=$(echo "$work"/jars/picocli-*.jar)
  rm -rf "$classes"
  mkdir -p "$classes/out" "$classes/in"
  (cd "$classes/in" && "$java_home/bin/jar" xf "$sources" picocli)
  (cd "$classes/out" && "$java_home/bin/jar" xf "$stock" META-INF/LICENSE 2>/dev/null) || true
  # At start picocli looks for this Groovy class in every jar, which takes a third of a command's time. This empty class ends the search.
  mkdir -p "$classes/in/groovy"
  printf 'package groovy.lang;\n\npublic abstract class Closure {}\n' >"$classes/in/groovy/Closure.java"
  "$java_home/bin/javac" --release 25 -g -nowarn -proc:none -Xlint:none -d "$classes/out" "$classes"/in/{picocli,groovy}/*.java 2>"$work/picocli.log" ||
    { cat "$work/picocli.log" >&2; die "picocli's sources don't compile"; }
  make_jar "$stock" "$classes/out"
}

# Creates a reproducible jar: sorted entries with the same date.
make_jar() { # JAR DIRECTORY
  rm -f "$1"
  (cd "$2" && find . -type f -printf '%P\n' | sort >"$work/entries" &&
    "$java_home/bin/jar" --create --file "$1" --date "$(date -d "@$SOURCE_DATE_EPOCH" +%Y-%m-%dT%H:%M:%SZ)" --no-manifest "@$work/entries")
}
