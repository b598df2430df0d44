package io.takhin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.takhin.cli.fake.ProgramCommand;
import io.takhin.cli.fake.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Secrets are only where their owner put them, even if everything is logged and the umask protects nothing. */
@Tag("long")
class SecretsIT {

    /** All passwords contain the word "S3CRET". Prints each place where a secret was found, and each open file. */
    private static final String SCRIPT = """
        set -euo pipefail
        umask 000
        trap 'kill -9 $(jobs -p) 2>/dev/null' EXIT
        export HOME=$PWD/home
        mkdir -m 700 home mine shown
        secret() { # NAME: a file for its owner only
          printf '%s-S3CRET\\n' "$1" >mine/$1
          chmod 600 mine/$1
        }
        for name in alice wrong changed; do secret $name; done
        TAKHIN_LOGGING_LEVEL=trace TAKHIN_KAFKA_PROTOCOL=sasl-plaintext TAKHIN_KAFKA_SASL_MECHANISMS=PLAIN,SCRAM-SHA-256 \\
          ./takhin serve --dev --data-dir data --admin 127.0.0.1:0 --kafka 127.0.0.1:0 \\
          -o json >shown/ready 2>shown/daemon &
        daemon=$!
        until [ -s shown/ready ]; do read -rt 0.1 <> <(:) || kill -0 $daemon; done
        kafka=$(sed 's/.*"kafka":"\\([^"]*\\)".*/\\1/' shown/ready)
        export TAKHIN_BOOTSTRAP=$(sed 's/.*"admin":"\\([^"]*\\)".*/\\1/' shown/ready)

        echo 'kafka: {protocol: sasl-plaintext}' >sasl.yaml
        ./takhin config validate sasl.yaml | sed '/^valid: /d' # no library logs its login

        cat >access.yaml <<END
        users: [{name: alice, superuser: true, passwordFile: mine/alice}, {name: bob, passwordVariable: BOB}]
        END
        cat >commands <<END
        topic create orders
        security enable --until certificates --yes
        login alice --password-file mine/alice --yes
        user passwd bob --password-file mine/changed
        topic list
        user list
        security status
        config explain
        export
        debug bundle --file bundle.zip --yes
        backup create backup.zip
        END
        BOB=bob-S3CRET ./takhin apply -f access.yaml --yes >shown/apply 2>&1
        ./takhin login alice --password-file mine/wrong --yes >shown/login 2>&1 || true
        ./takhin batch commands >shown/batch 2>&1 || true
        (umask 077; ./takhin token create --user alice >mine/token)
        for login in alice:alice alice:wrong nobody:wrong; do
          kcat -b $kafka -X security.protocol=SASL_PLAINTEXT -X sasl.mechanism=PLAIN -X sasl.username=${login%:*} \\
            -X sasl.password=${login#*:}-S3CRET -m 3 -L >>shown/kcat 2>&1 || true
        done
        mkdir bundle
        (cd bundle && unzip -q ../bundle.zip)
        [ -s backup.zip ] && grep -q 'orders' shown/kcat && grep -q 'login failed' shown/daemon || { cat shown/batch shown/kcat; exit 1; }

        token=$(sed 's/.*\\.//' mine/token)
        login=$(grep -rhoE 'takhin_[0-9a-f]+\\.[A-Za-z0-9_-]+' home | head -n 1 | sed 's/.*\\.//')
        key=$(grep -oE '[A-Za-z0-9+/]{65}' data/tls/identity.json | sed -n '1s/^n//p')
        unzip -q backup.zip -d backup
        for manifest in backup/*/manifests/*; do tail -c +6 $manifest | gzip -dc >>shown/manifests; done
        places="shown bundle backup /proc/$daemon/environ /proc/$daemon/cmdline"
        grep -rlaF -e S3CRET -e "$token" $places data home || true
        grep -rlaF -e "${login:-no login was stored}" -e "${key:-no key}" -e 'PRIVATE KEY' $places || true
        find data home ! -type s -perm /077 -printf '%M %p\\n'
        find bundle.zip -perm /077 -printf '%M %p\\n'
        """;

    @TempDir
    private Path directory;

    @Test
    @Timeout(value = 3, unit = TimeUnit.MINUTES)
    void areNeitherShownNorLoggedNorReadableByOthers() throws IOException, InterruptedException {
        // Given
        assumeTrue(Tool.isThere("kcat"), "kcat is not installed");
        assumeTrue(Tool.isThere("unzip"), "unzip is not installed");
        var program = directory.resolve("takhin");
        Files.writeString(
                program, "#!/bin/sh\nexec '" + String.join("' '", ProgramCommand.of(List.of())) + "' \"$@\"\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
        var script = Files.writeString(directory.resolve("script.sh"), SCRIPT);

        // When
        var result = new Tool("bash", "-c", "cd '" + directory + "' && exec bash " + script)
                .deadline(2, TimeUnit.MINUTES)
                .run("");

        // Then
        assertEquals("", result.out(), result.err());
        assertEquals(0, result.code(), result.err());
    }
}
