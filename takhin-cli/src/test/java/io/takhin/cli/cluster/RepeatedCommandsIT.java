package io.takhin.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.CliNodes;
import io.takhin.daemon.harness.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** The member {@code changed} says what a real cluster has done. */
@Tag("long")
@Timeout(240)
class RepeatedCommandsIT {

    @TempDir
    private Path directory;

    @Test
    void aDryRunAndTheFirstRunReportAChangeAndTheSecondRunNone() throws IOException {
        try (var daemons = new ProcessCluster(CliNodes.SERVE)) {
            // Given
            daemons.startVoters(directory, 1);
            changed("topic create full -p 1");
            var state = Files.writeString(directory.resolve("state.yaml"), "topics:\n  - name: applied\n");
            var lines = List.of(
                    "topic create a -p 1 --if-not-exists",
                    "topic create a b -p 1 --if-not-exists",
                    "topic alter a --config retention.ms=1000000",
                    "topic add-partitions a --total 2",
                    "topic set-defaults -c retention.ms=86400000",
                    "topic trim full --to end",
                    "group seek g --topic a --to start",
                    "group delete g --if-exists",
                    "topic delete a b --if-exists",
                    "apply -f " + state,
                    "acl allow joe read a",
                    "acl allow joe read a --remove",
                    "quota set producer_byte_rate=1000000 --user joe",
                    "cluster balance --stop",
                    "cluster balance",
                    "security enable --until certificates");

            // When, Then
            assertEquals("true", changed("produce full"));
            assertAll(lines.stream()
                    .map(line -> () -> assertEquals(
                            List.of("true", "true", "false"),
                            List.of(changed(line + " --dry-run"), changed(line), changed(line)),
                            line)));
            for (var line :
                    List.of("set-voters 1", "leader transfer 1", "node undrain 1", "node prune", "cluster upgrade")) {
                assertEquals("false", changed(line), line);
            }
        }
    }

    private String changed(String line) throws IOException {
        var cli = CliNodes.root(directory.resolve("node-1")).in("a record\n");
        assertEquals(ExitCode.OK, cli.run((line + " --yes -o json").split(" ")), () -> line + ": " + cli.err());
        return new JsonMapper().readTree(cli.out()).path("changed").toString();
    }
}
