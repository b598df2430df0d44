package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.takhin.common.admin.client.Endpoint;
import io.takhin.common.admin.client.HttpAdminClient;
import io.takhin.common.admin.security.SecurityAuthorize;
import io.takhin.common.admin.security.SecurityMethods;
import io.takhin.common.security.Authorization;
import io.takhin.daemon.harness.ProcessCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Access of the machine's accounts to a daemon that enforces permissions. Needs root, to become another account. */
class LocalAccountsIT {

    private static final List<String> NOBODY = List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups");

    /** The HTTP status over the UNIX socket and over TCP, 000 without a connection; then the files that it can list. */
    private static final String ATTEMPTS = """
        status() { curl -s -o /dev/null -w '%{http_code} ' "$@" || true; }
        status --unix-socket "$1" http://localhost/v1/topic.list
        status "http://$2/v1/topic.list"
        ls "$3" 2>/dev/null | grep -c meta
        """;

    @TempDir
    private Path directory;

    @Test
    void anotherAccountReachesNeitherSocketNorFilesAndNeedsALoginOnTcp() throws Exception {
        // Given
        assumeTrue(succeeds("true") && succeeds("curl", "--version"), "setpriv as root, or curl, is missing");
        // As /run/takhin: everybody can see the socket.
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        var socket = directory.resolve("admin.sock");
        var data = directory.resolve("data");
        try (var daemon = ProcessCluster.startSingle(data, Map.of("TAKHIN_ADMIN_SOCKET", socket.toString()));
                var operator = new HttpAdminClient(List.of(new Endpoint(socket.toString(), 0)))) {
            operator.call(
                    SecurityMethods.SECURITY_AUTHORIZE,
                    new SecurityAuthorize.Request(Authorization.ENFORCE, false),
                    Duration.ofSeconds(30));
            var attempts = List.of("sh", "-c", ATTEMPTS, "sh", socket.toString(), daemon.admin(1), data.toString());

            // When
            var root = output(attempts);
            var nobody = output(asNobody(attempts));

            // Then
            assertEquals("200 401 1", root);
            assertEquals("000 401 0", nobody);
        }
    }

    private static boolean succeeds(String... command) throws InterruptedException {
        try {
            var process = new ProcessBuilder(asNobody(List.of(command)))
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            return process.waitFor(10, TimeUnit.SECONDS) && process.exitValue() == 0;
        } catch (IOException e) {
            return false;
        }
    }

    private static List<String> asNobody(List<String> command) {
        var all = new ArrayList<>(NOBODY);
        all.addAll(command);
        return all;
    }

    private static String output(List<String> command) throws IOException {
        var process = new ProcessBuilder(command).start();
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    }
}
