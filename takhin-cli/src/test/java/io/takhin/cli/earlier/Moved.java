package io.takhin.cli.earlier;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.CliNodes;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.client.Endpoint;
import io.takhin.common.admin.client.HttpAdminClient;
import io.takhin.common.backup.write.Cut;
import io.takhin.common.security.Authorization;
import io.takhin.common.security.ConfigRequester;
import io.takhin.daemon.harness.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Checks of a cluster to which the {@link Workload} has moved, and of what it has left behind. */
final class Moved {

    private Moved() {}

    /** The lines of the old cluster's {@link ClientView}, with the only config that a restore changes. */
    static List<String> expected(List<String> old) {
        return old.stream()
                .map(line -> line.replace(" min.insync.replicas=3", " min.insync.replicas=2"))
                .toList();
    }

    /** Checks that a restored node is healthy, enforces permissions, and knows who has asked for dead letters. */
    static void assertProtected(ProcessCluster cluster, int id) {
        var socket = new Endpoint(cluster.data(id).resolve("admin.sock").toString(), 0);
        try (var client = new HttpAdminClient(List.of(socket))) {
            var metadata = client.call(AdminMethods.BACKUP_CUT, new Cut.Request(), Duration.ofMinutes(1))
                    .metadata();
            assertEquals(Authorization.ENFORCE, metadata.authorization());
            assertEquals(List.of("User:ops"), metadata.superusers());
            assertEquals(List.of(requester("copy.record.enable"), requester("topic.name")), metadata.requesters());
            assertEquals(
                    List.of(),
                    metadata.configs().stream()
                            .filter(config -> config.name().startsWith("takhin."))
                            .toList());
        }
        cluster.await(
                "the restored node is healthy",
                () -> CliNodes.root(cluster.data(id)).run("health") == ExitCode.OK);
    }

    private static ConfigRequester requester(String config) {
        return new ConfigRequester("workers", "errors.deadletterqueue." + config, "User:shop", "127.0.0.1", List.of());
    }

    /** The modification time and a hash of each file below a directory, by relative path. */
    static Map<String, String> files(Path directory) throws IOException {
        var files = new TreeMap<String, String>();
        try (var paths = Files.walk(directory)) {
            for (var file : paths.filter(Files::isRegularFile).toList()) {
                files.put(
                        directory.relativize(file).toString(),
                        Files.getLastModifiedTime(file) + " " + Arrays.hashCode(Files.readAllBytes(file)));
            }
        }
        return files;
    }
}
