package io.takhin.cli.backup;

import static io.takhin.cli.fake.CliNodes.cli;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.CliNodes;
import io.takhin.daemon.harness.ProcessCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A share group continues in a restored cluster where it was at the time of the backup. */
@Tag("soak")
class ShareGroupRestoreIT {

    @TempDir
    private Path directory;

    private final ProcessCluster daemons = new ProcessCluster(CliNodes.SERVE);

    @Test
    void deliversExactlyTheRecordsThatWereNotAccepted() throws Exception {
        try (daemons) {
            // Given: the odd records are accepted, and the others locked
            daemons.startVoters(directory, 1);
            run(1, "topic", "create", "jobs", "--partitions", "1");
            run(
                    1,
                    "produce",
                    "jobs",
                    "--file",
                    Files.writeString(directory.resolve("jobs"), "0\n1\n2\n3\n4\n5\n")
                            .toString());
            var created = run(1, "group", "seek", "workers", "--share", "--to", "start", "-t", "jobs");
            assertTrue(created.startsWith("created share group workers "), created);
            var backup = directory.resolve("backup").toString();
            var configs = Map.<String, Object>of(
                    "bootstrap.servers",
                    daemons.kafka(1),
                    "group.id",
                    "workers",
                    "share.acknowledgement.mode",
                    "explicit");
            try (var member = new KafkaShareConsumer<>(configs, new StringDeserializer(), new StringDeserializer())) {
                member.subscribe(List.of("jobs"));
                var records = member.poll(Duration.ofMinutes(1));
                assertEquals(6, records.count());
                for (var record : records) {
                    if (record.offset() % 2 == 1) {
                        member.acknowledge(record);
                    }
                }
                assertEquals(
                        List.of(Optional.empty()),
                        List.copyOf(member.commitSync().values()));
                run(1, "backup", "create", backup);
            }

            // When
            var data = directory.resolve("restored");
            run(1, "backup", "restore", backup, "--id", "2", "--data-dir", data.toString(), "--raft", daemons.raft(2));
            daemons.kill(1);
            daemons.startRestored(2, data);

            // Then
            assertEquals("3\n", run(2, "group", "lag", "workers", "-o", "name"));
            assertEquals("0\n2\n4\n", run(2, "consume", "jobs", "--share", "workers", "-n", "3", "--timeout", "1m"));
            var lag = run(2, "group", "lag", "workers");
            assertTrue(lag.contains("share group workers (") && lag.endsWith(" lags by 0 records\n"), lag);
        }
    }

    private String run(int node, String... words) {
        var cli = cli(daemons, node);
        assertEquals(ExitCode.OK, cli.run(words), () -> String.join(" ", words) + ": " + cli.err());
        return cli.out();
    }
}
