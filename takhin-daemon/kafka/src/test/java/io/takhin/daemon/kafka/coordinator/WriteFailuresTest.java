package io.takhin.daemon.kafka.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class WriteFailuresTest {

    private long nowNanos;
    private final WriteFailures failures = new WriteFailures(() -> nowNanos);

    private void failAt(int second) {
        nowNanos = Duration.ofSeconds(second).toNanos();
        failures.failed(3, "at " + second);
    }

    @Test
    void reportsFailuresThatContinueUntilAWriteSucceeds() {
        // When
        failAt(0);
        failAt(6);

        // Then
        assertEquals(Optional.of("at 6"), failures.persistent(3));
        assertEquals(Optional.empty(), failures.persistent(2));
        failures.succeeded(3);
        assertEquals(Optional.empty(), failures.persistent(3));
    }

    @Test
    void ignoresTheFailuresOfSeparateElections() {
        // When
        failAt(0);
        failAt(1);
        failAt(600);

        // Then
        assertEquals(Optional.empty(), failures.persistent(3));
    }

    @Test
    void forgetsFailuresWhenNobodyWritesAnyMore() {
        // Given
        failAt(0);
        failAt(6);

        // When
        nowNanos += Duration.ofMinutes(1).toNanos();

        // Then
        assertEquals(Optional.empty(), failures.persistent(3));
    }
}
