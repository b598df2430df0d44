package io.takhin.daemon.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class BackupProblemsTest {

    private static final Duration DAY = Duration.ofDays(1);

    private Duration unanswered = Duration.ZERO;
    private final BackupProblems problems =
            new BackupProblems("s3://b", Duration.ofMinutes(1), () -> unanswered, () -> 0);

    @Test
    void reportsAStoreThatHangsAsSoonAsOneThatRefuses() {
        for (var lasted : List.of(Duration.ofMinutes(2), Duration.ofMinutes(3))) {
            boolean due = lasted.toMinutes() == 3;
            unanswered = lasted;
            assertEquals(due, problems.failure(problems.tolerance()).isPresent());

            unanswered = Duration.ZERO;
            problems.storingFailed(new IOException("denied"), lasted);
            assertEquals(due, problems.failure(problems.tolerance()).isPresent());

            problems.storing.succeeded();
            assertEquals(Optional.empty(), problems.failure(Duration.ZERO));
        }
    }

    @Test
    void reportsAFailingExpiryButLetsDeletionsWaitForARestorePoint() {
        // When
        problems.maintaining.failed(new IOException("denied"));

        // Then
        assertEquals(Optional.of("the backup can't be checked or expired: denied"), problems.failure(Duration.ZERO));
        assertEquals(Optional.empty(), problems.storingFailure(Duration.ZERO));
    }

    @Test
    void reportsLateRestorePointsUnlessTheWriterHasJustStarted() {
        assertEquals(Optional.empty(), problems.lag(Duration.ofMinutes(7).toMillis(), DAY));
        assertEquals(
                Optional.of("the backup does not keep up: its newest restore point is 8 minutes old"),
                problems.lag(Duration.ofMinutes(8).toMillis(), DAY));
        assertEquals(Optional.empty(), problems.lag(DAY.toMillis(), Duration.ofMinutes(1)));
    }
}
