package io.takhin.cli.serve;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.fake.DevNode;
import io.takhin.cli.fake.ProgramCommand;
import io.takhin.cli.fake.TerminalWindow;
import io.takhin.junit.process.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the recovery commands say to scripts and on a terminal, as processes with the directory of a stopped node. */
@Tag("long")
class RecoverIT {

    private static final Pattern CLUSTER = Pattern.compile("\"clusterId\": ?\"([^\"]+)\"");

    @TempDir
    private static Path directory;

    private static Path data;
    private static String cluster;

    private record Ended(int code, String out, String err) {}

    @BeforeAll
    static void stopANode() throws IOException, InterruptedException {
        var raft = "127.0.0.1:" + FreePorts.next();
        new DevNode(
                        directory,
                        Map.of(
                                "TAKHIN_NODE_ID",
                                "1",
                                "TAKHIN_RAFT_LISTEN",
                                raft,
                                "TAKHIN_RAFT_INITIAL_VOTERS",
                                "1@" + raft))
                .stop();
        data = directory.resolve("data");
        var found = CLUSTER.matcher(run("recover", "inspect", data.toString(), "-o", "json").out);
        assertTrue(found.find());
        cluster = found.group(1);
    }

    private static Ended run(String... words) throws IOException, InterruptedException {
        var out = Files.createTempFile(directory, "out", "");
        var err = Files.createTempFile(directory, "err", "");
        var process = new ProcessBuilder(ProgramCommand.of(List.of(words)))
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
        assertTrue(process.waitFor(2, TimeUnit.MINUTES), "it did not end: " + List.of(words));
        return new Ended(process.exitValue(), Files.readString(out), Files.readString(err));
    }

    private static Ended force(String... more) throws IOException, InterruptedException {
        var words = new ArrayList<>(List.of("recover", "force", "--data-dir", data.toString()));
        words.addAll(List.of(more));
        return run(words.toArray(String[]::new));
    }

    @Test
    void saysToScriptsWhyItRefuses() throws IOException, InterruptedException {
        // When
        var unconfirmed = force("--yes");
        var another = force("--confirm-cluster", "prod");
        var nothing = run("recover", "force", "--data-dir", directory.toString());

        // Then
        assertEquals(5, unconfirmed.code);
        assertTrue(unconfirmed.err.contains("--confirm-cluster " + cluster), unconfirmed.err);
        assertEquals(5, another.code);
        assertTrue(another.err.contains("the cluster's id is " + cluster + ", not prod"), another.err);
        assertFalse(nothing.err.isEmpty());
        assertTrue(run("recover", "inspect", data.toString()).out.contains(cluster), "the table has the id to type");
    }

    @Test
    void asksOnATerminal() throws IOException, InterruptedException {
        // Given
        var program = "'" + String.join("' '", ProgramCommand.of(List.of())) + "'";
        var window = new TerminalWindow(
                directory, 200, 24, program + " recover force --data-dir '" + data + "'\necho ended $?\nread end\n");
        try {
            window.await("Type the cluster's id, " + cluster);

            // When
            window.enter(cluster);

            // Then
            window.await("ended 0");
            var screen = window.screen();
            assertTrue(screen.contains("made node 1 the only voter of cluster " + cluster), screen);
            assertTrue(screen.contains("takhin health --acknowledge"), screen);
        } finally {
            window.close();
        }
    }
}
