package io.takhin.cli.restart;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class LocalShellTest {

    private final LocalShell shell = new LocalShell(Map.of("STATUS", "7"));

    @Test
    void runsACommandOnlyOnceItIsBegunAndGivesItNoInput() throws IOException, InterruptedException {
        // Given
        var job = shell.prepare("read -r line || exit $STATUS");

        // When
        var before = job.await(Duration.ofMillis(100));
        job.begin();

        // Then
        assertEquals(OptionalInt.empty(), before);
        assertEquals(OptionalInt.of(7), job.await(Duration.ofMinutes(1)));
    }

    @Test
    void recognizesItsProcessUntilItIsStopped() throws IOException, InterruptedException {
        // Given
        var job = shell.prepare("exec tail -f /dev/null");
        var child = job.child();
        job.begin();

        // When
        boolean ran = shell.isRunning(child);
        boolean mistaken = shell.isRunning(new Journal.Child(child.pid(), child.startedAtMs() - 60_000));
        job.stop();

        // Then
        assertTrue(ran);
        assertFalse(mistaken);
        assertTrue(job.await(Duration.ofMinutes(1)).isPresent());
        assertFalse(shell.isRunning(child));
    }
}
