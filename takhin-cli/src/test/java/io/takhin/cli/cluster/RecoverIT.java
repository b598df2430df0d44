package io.takhin.cli.cluster;

import static io.takhin.cli.fake.CliNodes.cli;
import static io.takhin.cli.fake.CliNodes.startUnhealthy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.CliNodes;
import io.takhin.cli.fake.ProgramCommand;
import io.takhin.cli.fake.TerminalWindow;
import io.takhin.common.file.DurableFiles;
import io.takhin.daemon.harness.ProcessCluster;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code takhin recover} says to scripts and on a terminal, after the majority of the nodes is lost. */
@Tag("long")
class RecoverIT {

    @TempDir
    private Path directory;

    private final ProcessCluster daemons = new ProcessCluster(CliNodes.SERVE);

    private void loseTwoNodes() throws IOException {
        daemons.startVoters(directory, 1, 2, 3);
        run("topic", "create", "orders", "-p", "1");
        assertEquals(ExitCode.OK, cli(daemons, 1).in("a\nb\n").run("produce", "orders"));
        assertEquals("unchanged: found nothing to recover\n", run("recover"));
        moveAway();
        run("wait", "in-sync");
        daemons.kill(2);
        daemons.kill(3);
    }

    /** Leaves the records of a partition on node 2, and in the trash of node 1. */
    private void moveAway() {
        run("topic", "create", "moved", "-p", "1", "-c", "file.delete.delay.ms=600000");
        assertEquals(ExitCode.OK, cli(daemons, 1).in("the last copy\n").run("produce", "moved"));
        run("wait", "in-sync");
        try (var admin = Admin.create(Map.of("bootstrap.servers", daemons.kafka(1)))) {
            var target = Optional.of(new NewPartitionReassignment(List.of(2)));
            assertDoesNotThrow(() -> admin.alterPartitionReassignments(Map.of(new TopicPartition("moved", 0), target))
                    .all()
                    .get());
        }
        daemons.await("the end of the move", () -> !inTrash("copy-moved-0.").isEmpty());
    }

    private List<File> inTrash(String prefix) {
        return List.of(
                directory.resolve("node-1/logs/.trash").toFile().listFiles((_, name) -> name.startsWith(prefix)));
    }

    @AfterEach
    void stop() {
        daemons.close();
    }

    @Test
    void givesUpOnlyTheNodesThatWereNamedAndThenAsksOnATerminal() throws IOException, InterruptedException {
        // Given
        loseTwoNodes();

        // When
        var plan = run("recover", "--dry-run");
        var unnamed = cli(daemons, 1);
        var tooFew = cli(daemons, 1);

        // Then
        assertTrue(plan.contains("lost nodes: 2, 3\n"), plan);
        assertTrue(plan.contains("orders-0: records from offset 2 on may be lost"), plan);
        assertTrue(
                plan.contains("moved-0; node 1 has an earlier copy in "
                        + inTrash("copy-moved-0.").getFirst()),
                plan);
        assertEquals(ExitCode.REFUSED, unnamed.run("recover", "--yes"));
        assertTrue(unnamed.err().contains("--lost 2,3"), unnamed::err);
        assertEquals(ExitCode.REFUSED, tooFew.run("recover", "--lost", "2"));
        assertEquals(plan, run("recover", "--dry-run"));

        // When
        var socket = directory.resolve("node-1/admin.sock").toString();
        var program = "'" + String.join("' '", ProgramCommand.of(List.of("recover", "--bootstrap", socket))) + "'";
        var window = new TerminalWindow(directory, 200, 40, program + "\necho ended $?\nread end\n");
        try {
            window.await("type 2,3");
            window.enter("2,3");

            // Then
            window.await("ended 0");
            assertTrue(window.screen().contains("takhin health --acknowledge"), window.screen());
        } finally {
            window.close();
        }
        var producer = cli(daemons, 1).in("c\n");
        assertEquals(ExitCode.OK, producer.run("produce", "orders", "--timeout", "1m"), producer::err);
        assertEquals("a\nb\nc\n", run("consume", "orders", "--from", "start", "--to", "end"));
        daemons.await("the copy to be kept", () -> !inTrash("stray-moved-0.").isEmpty());
        run("node", "restore-topic", inTrash("stray-moved-0.").getFirst().toString(), "moved", "--as", "kept");
        assertEquals("the last copy\n", run("consume", "kept", "--from", "start", "--to", "end"));
        assertNotEquals(0, directory.resolve("node-1/raft-removed").toFile().list().length);
    }

    @Test
    void getsTheLostRecordsBackFromTheBackupAndFromALostNode() throws IOException {
        // Given: node 1 misses a writer of the backup, a topic, and records
        var url = "file://" + Files.createDirectory(directory.resolve("store"));
        daemons.environment(Map.of("TAKHIN_BACKUP_URL", url));
        daemons.startVoters(directory, 1, 2, 3);
        run("leader", "transfer", "1");
        run("topic", "create", "orders", "-p", "1", "-c", "max.message.bytes=3000000");
        assertEquals(ExitCode.OK, cli(daemons, 1).in("a\n").run("produce", "orders"));
        run("wait", "in-sync");
        daemons.kill(1);
        for (var topic : List.of("late", "deleted")) {
            daemons.await(
                    "a new topic",
                    () -> cli(daemons, 2).run("topic", "create", topic, "-p", "1", "--if-not-exists") == ExitCode.OK);
        }
        for (var topic : List.of("orders", "late", "deleted")) {
            assertEquals(ExitCode.OK, cli(daemons, 2).in("b\nc\n").run("produce", topic, "--timeout", "1m"));
        }
        // A deletion waits for a restore point.
        assertEquals(ExitCode.OK, cli(daemons, 2).run("topic", "delete", "deleted", "--yes"));
        List.of(2, 3).forEach(daemons::kill);
        // As after a power loss, only the Raft log has the records.
        DurableFiles.deleteTree(directory.resolve("node-2/logs"));
        startUnhealthy(daemons, 1, directory.resolve("node-1"));

        // When
        var plan = recoverLocally("--dry-run");
        var report = recoverLocally("--lost=2,3");
        run(printed("takhin (backup restore-topic .*)", report)
                .replace("TOPIC", "orders")
                .split(" "));
        run("node", "restore-topic", directory.resolve("node-2").toString(), "orders", "--as", "from-2");
        run("node", "restore-topic", directory.resolve("node-3").toString(), "orders", "--as", "from-3");

        // Then
        assertTrue(plan.contains("2 offsets of orders"), plan);
        assertTrue(report.contains("2 offsets of late, 2 offsets of orders"), report);
        for (var topic : List.of("orders-restored", "from-2", "from-3")) {
            assertEquals("a\nb\nc\n", run("consume", topic, "--from", "start", "--to", "end"), topic);
            assertTrue(run("topic", "describe", topic, "-o", "json").contains("3000000"), topic);
        }
        daemons.await("the gap", () -> {
            var status = cli(daemons, 1);
            status.run("backup", "status");
            return status.out().contains(printed("(--to \\S+)", report) + " restores 2 offsets");
        });
        run("backup", "verify", url, "--restore");
    }

    @Test
    void twoOfFiveNodesContinueByWhatTheCommandsPrint() throws IOException {
        // Given
        daemons.startVoters(directory, 1, 2, 3, 4, 5);
        run("topic", "create", "orders", "-p", "1", "-r", "5", "--timeout", "1m");
        assertEquals(ExitCode.OK, cli(daemons, 1).in("a\nb\n").run("produce", "orders", "--timeout", "1m"));
        run("wait", "in-sync", "--timeout", "1m");
        List.of(3, 4, 5).forEach(daemons::kill);

        // When
        var refused = cli(daemons, 1);
        assertEquals(ExitCode.REFUSED, refused.run("recover"));
        var report = run("recover", "--lost", printed("--lost ([0-9,]*[0-9])", refused.err()));
        var health = cli(daemons, 1);
        health.run((printed("takhin (health --acknowledge)", report) + " --yes").split(" "));

        // Then
        assertTrue(health.out().contains("2 of 2 alive"), health::out);
        assertEquals("unchanged: found nothing to recover\n", run("recover"));
        assertEquals(ExitCode.OK, cli(daemons, 2).in("c\n").run("produce", "orders", "--timeout", "1m"));
        assertEquals("a\nb\nc\n", run("consume", "orders", "--from", "start", "--to", "end"));
    }

    /** A node that has started without its quorum may not know the permissions, and serves only its socket. */
    private String recoverLocally(String option) {
        var cli = CliNodes.root(directory.resolve("node-1")).inRealTime();
        assertEquals(ExitCode.OK, cli.run("recover", option), cli::err);
        return cli.out();
    }

    private static String printed(String pattern, String text) {
        var found = Pattern.compile(pattern).matcher(text);
        assertTrue(found.find(), text);
        return found.group(1);
    }

    private String run(String... words) {
        var cli = cli(daemons, 1);
        assertEquals(ExitCode.OK, cli.run(words), () -> cli.out() + cli.err());
        return cli.out();
    }
}
