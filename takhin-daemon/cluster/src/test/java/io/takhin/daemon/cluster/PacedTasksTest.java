package io.takhin.daemon.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PacedTasksTest {

    private boolean atRest;
    private int runs;
    private final PacedTasks tasks = new PacedTasks(() -> atRest);

    @BeforeEach
    void add() {
        tasks.add(Duration.ofMillis(500), Duration.ofSeconds(10), () -> runs++);
    }

    @Test
    void aTaskRunsLessOftenAtRest() {
        // When, then
        assertEquals(40, runsIn(Duration.ofSeconds(20)));
        atRest = true;
        assertEquals(2, runsIn(Duration.ofSeconds(20)));
    }

    @Test
    void aTaskRunsWithTheFirstTickAfterARest() {
        // Given
        atRest = true;
        assertEquals(0, runsIn(Duration.ofSeconds(3)));

        // When
        atRest = false;

        // Then
        assertEquals(1, runsIn(PacedTasks.TICK));
    }

    private int runsIn(Duration time) {
        runs = 0;
        for (long n = 0; n < time.dividedBy(PacedTasks.TICK); n++) {
            tasks.tick();
        }
        return runs;
    }
}
