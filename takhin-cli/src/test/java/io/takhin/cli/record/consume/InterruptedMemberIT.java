package io.takhin.cli.record.consume;

import static io.takhin.cli.fake.CliNodes.cli;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.CliNodes;
import io.takhin.common.Pause;
import io.takhin.daemon.harness.ProcessCluster;
import java.io.ByteArrayInputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member of a consumer group that a signal ends has committed its records, or says that it may not have. */
@Tag("long")
@Timeout(240)
class InterruptedMemberIT {

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void warnsIfItsLastCommitIsNotConfirmed(boolean killed, @TempDir Path directory) throws Exception {
        try (var daemons = new ProcessCluster(CliNodes.SERVE);
                var script = new PipedOutputStream()) {
            // Given a record that was just acknowledged, and a node that may have died before the commit
            daemons.startVoters(directory, 1);
            assertEquals(ExitCode.OK, cli(daemons, 1).run("topic", "create", "orders"));
            var line = new ByteArrayInputStream("one\n".getBytes(StandardCharsets.US_ASCII));
            assertEquals(
                    ExitCode.OK, cli(daemons, 1).withRealTimeouts().in(line).run("produce", "orders"));
            var in = new PipedInputStream(script);
            var member = cli(daemons, 1).withRealTimeouts().in(in);
            var command = Thread.ofPlatform()
                    .start(() -> member.run("consume", "orders", "--group", "g", "--commit", "manual"));
            daemons.await("the record", () -> !member.out().isEmpty());
            Pause.of(Duration.ofSeconds(1));
            if (killed) {
                daemons.kill(1);
            }
            // The line has been counted once the byte after it is read.
            script.write(new byte[] {'\n', ' '});
            script.flush();
            while (in.available() > 0) {
                Thread.onSpinWait();
            }

            // When: also while it leaves, as after Ctrl-C has closed its pipe first
            do {
                command.interrupt();
            } while (!command.join(Duration.ofMillis(1)));

            // Then
            assertEquals(killed, member.err().contains("last commit was not confirmed"), member::err);
            if (!killed) {
                var group = cli(daemons, 1);
                assertEquals(ExitCode.OK, group.run("group", "describe", "g"), group::err);
                assertTrue(group.out().contains("Empty"), group::out);
                var next = cli(daemons, 1).withRealTimeouts();
                assertEquals(ExitCode.OK, next.run("consume", "orders", "--group", "g", "--to", "end"), next::err);
                assertEquals("", next.out());
            }
        }
    }
}
