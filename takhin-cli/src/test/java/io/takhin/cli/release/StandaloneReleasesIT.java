package io.takhin.cli.release;

import static io.takhin.cli.fake.Operator.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.takhin.cli.about.VersionCommand;
import io.takhin.cli.fake.CliNodes;
import io.takhin.daemon.harness.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * The directory of a standalone node goes forth and back between two releases, after kills and after shutdowns. Each
 * node is operated with the commands of the other release.
 */
@Tag("long")
class StandaloneReleasesIT {

    /** Their output is the same in every release. */
    private static final List<String> READS = List.of(
            "topic list -o name",
            "user list -o name",
            "schema list -o name",
            "group list -o name",
            "consume orders --to end -f '%o %k %v\\n'");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    void eachReleaseContinuesWhatTheOtherHasWritten() throws Exception {
        // Given
        var data = directory.resolve("data");
        var release = Release.PREVIOUS;
        var before = "";

        for (int start = 0; start < 5; start++, release = release.other()) {
            // When
            try (var node = ProcessCluster.startSingle(
                    release.serve(), data, CliNodes.SERVE.defaults(), "--dev", "-o", "json")) {

                // Then
                assertEquals(
                        release == Release.CURRENT,
                        VersionCommand.version().equals(node.ready().version()),
                        node.ready()::toString);
                if (start > 0) {
                    assertEquals(before, state(data), "start " + start);
                }
                var output = release.other()
                        .run(
                                data,
                                Stream.concat(changes(start).stream(), READS.stream())
                                        .toList());
                var read = Release.CURRENT.run(data, READS);
                assertHas(output, read);
                assertHas(
                        read,
                        "topic-" + start,
                        "user-" + start,
                        "subject-" + start,
                        "group-" + start,
                        "value-" + start);
                assertEquals(List.of(), node.health(1).problems());
                assertEquals(List.of(), MixedCluster.misread(node.log(1)));
                var after = state(data);
                assertNotEquals(before, after);
                before = after;
                assertEquals(start < 2 ? 137 : 143, node.terminate(1, start < 2 ? "KILL" : "TERM"));
            }
        }
    }

    private static String state(Path data) throws IOException, InterruptedException {
        var lines = new ArrayList<>(READS);
        lines.addAll(List.of("export", "schema list", "group lag group-0 -o json"));
        return Release.CURRENT.run(data, lines);
    }

    private List<String> changes(int n) throws IOException {
        var password = Files.writeString(directory.resolve("password"), "a long enough password");
        Files.setPosixFilePermissions(password, PosixFilePermissions.fromString("rw-------"));
        var schema = Files.writeString(directory.resolve("schema.avsc"), "{\"type\":\"int\",\"n\":" + n + "}");
        var records = Files.writeString(directory.resolve("records"), "trimmed\nvalue-" + n + "\n");
        return """
            topic create orders -p 1 --if-not-exists
            produce orders -k key-$n --file %s
            topic trim orders --to $n --yes
            topic create topic-$n deleted -p 1
            topic add-partitions topic-$n --total 2
            topic alter topic-$n -c cleanup.policy=compact
            topic delete deleted --yes
            topic describe orders
            group seek group-$n -t orders --to end --yes
            user create user-$n --password-file %s
            acl allow user-$n read orders
            schema register subject-$n %s
            backup create %s
            cluster info
            """.formatted(records, password, schema, directory.resolve("backup-" + n + ".zip"))
                .replace("$n", String.valueOf(n))
                .lines()
                .toList();
    }
}
