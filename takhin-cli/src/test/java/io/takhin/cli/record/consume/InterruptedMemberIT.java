package io.takhin.cli.record.consume;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.Daemons;
import io.takhin.common.Pause;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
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
        try (var daemons = new Daemons()) {
            // Given a record that was printed, and a node that may have died before the commit
            daemons.startVoters(directory, 1);
            assertEquals(ExitCode.OK, daemons.cli(1).run("topic", "create", "orders"));
            var line = new ByteArrayInputStream("one\n".getBytes(StandardCharsets.US_ASCII));
            assertEquals(ExitCode.OK, daemons.cli(1).withRealTimeouts().in(line).run("produce", "orders"));
            var out = new ByteArrayOutputStream() {
                @Override
                public synchronized void write(byte[] bytes, int from, int length) {
                    if (killed && size() == 0) {
                        daemons.kill(1);
                    }
                    super.write(bytes, from, length);
                }
            };
            var member = daemons.cli(1).withRealTimeouts().writingTo(out);
            var command = Thread.ofPlatform().start(() -> member.run("consume", "orders", "--group", "g"));
            Daemons.await("the record", () -> out.size() > 0);
            Pause.of(Duration.ofSeconds(1));

            // When
            command.interrupt();
            command.join();

            // Then
            assertEquals(killed, member.err().contains("last commit was not confirmed"), member::err);
            if (!killed) {
                var next = daemons.cli(1).withRealTimeouts();
                assertEquals(ExitCode.OK, next.run("consume", "orders", "--group", "g", "--to", "end"), next::err);
                assertEquals("", next.out());
            }
        }
    }
}
