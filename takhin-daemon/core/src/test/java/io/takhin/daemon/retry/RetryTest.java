package io.takhin.daemon.retry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.spi.ILoggingEvent;
import io.takhin.daemon.CapturedLog;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.event.Level;

class RetryTest {

    private final IOException full = new IOException("the disk is full");

    @RegisterExtension
    final CapturedLog log = new CapturedLog(Retry.class.getName());

    private long nowNanos = -7;
    private final Retry retry = new Retry("write the file", () -> nowNanos);

    private void failFor(Duration time) {
        retry.failed(full);
        nowNanos += time.toNanos();
        retry.failed(full);
    }

    private List<String> lines() {
        return log.events().stream().map(RetryTest::line).toList();
    }

    private static String line(ILoggingEvent event) {
        return event.getLevel() + " " + event.getFormattedMessage() + " "
                + event.getKeyValuePairs().getFirst().value + (event.getThrowableProxy() == null ? "" : " trace");
    }

    @ParameterizedTest
    @CsvSource({"PT0S, PT0S", "PT1S, PT0.1S", "PT1M, PT6S", "PT24H, PT10S"})
    void backsOffForATenthOfTheTimeThatItHasFailed(Duration failing, Duration backoff) {
        // When
        failFor(failing);

        // Then
        assertEquals(backoff, retry.remaining());
        assertEquals(Optional.of(new Retry.Failure("the disk is full", failing)), retry.failure());
        nowNanos += backoff.toNanos();
        assertTrue(retry.isDue());
    }

    @Test
    void skipsAttemptsDuringTheBackoffUnlessItIsRetriedAtOnce() {
        // Given
        failFor(Duration.ofMinutes(1));

        // When
        retry.runIfDue(() -> {});

        // Then
        assertTrue(retry.failure().isPresent());
        retry.retryNow();
        retry.runIfDue(() -> {});
        assertEquals(Optional.empty(), retry.failure());
    }

    @Test
    void startsWithoutABackoffAfterASuccess() {
        // Given
        failFor(Duration.ofHours(1));
        retry.succeeded();

        // When
        retry.failed(full);

        // Then
        assertTrue(retry.isDue());
    }

    @Test
    void logsOnlyTheFirstFailureAnotherCauseAndTheSuccess() {
        // When
        retry.succeeded();
        retry.failed(new IOException("timed out after 998 ms"));
        retry.failed(new IOException("timed out after 1003 ms"));
        retry.failed(new AccessDeniedException("/logs"));
        retry.failed(new IllegalStateException("a bug"));
        retry.failed(new IllegalStateException("a bug"));
        retry.succeeded();
        retry.succeeded();

        // Then
        assertEquals(
                List.of(
                        "WARN Could not write the file; retrying timed out after 998 ms",
                        "WARN Could not write the file; retrying /logs: permission denied",
                        "ERROR Could not write the file; retrying a bug trace",
                        "INFO Retry succeeded: write the file 5"),
                lines());
    }

    @Test
    void eachSubjectHasItsOwnBackoff() {
        // Given
        var retries = new Retries<Integer>(number -> "load " + number, () -> nowNanos);

        // When
        List.of(1, 2, 3).forEach(number -> retries.failed(number, full, Level.WARN, Duration.ofMinutes(5)));
        retries.retryNow(number -> number == 2);
        retries.retainIf(number -> number != 3);

        // Then
        assertEquals(Duration.ofMinutes(5), retries.remaining(1));
        assertFalse(retries.isDue(1));
        assertTrue(retries.isDue(2) && retries.isDue(3) && retries.isDue(4));
    }
}
