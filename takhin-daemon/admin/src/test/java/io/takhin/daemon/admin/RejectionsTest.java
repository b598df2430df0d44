package io.takhin.daemon.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.error.Applied;
import io.takhin.common.error.ErrorCode;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.file.FreeSpaceGuard;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class RejectionsTest {

    @ParameterizedTest
    @EnumSource(Rejection.Reason.class)
    void saysOfEachRefusalThatNothingWasChangedAndKeepsItsWords(Rejection.Reason reason) {
        // When
        var error = Rejections.error(new Rejection(reason, "the words"));

        // Then
        assertEquals("the words", error.message());
        assertEquals(Applied.NO, error.applied());
        assertEquals(reason == Rejection.Reason.INTERNAL, error.code() == ErrorCode.INTERNAL);
    }

    @ParameterizedTest
    @CsvSource({
        "'larger than the topic''s max.message.bytes, 9', takhin topic alter TOPIC --config max.message.bytes=N",
        "'larger than the topic''s segment.bytes, 9', takhin topic alter TOPIC --config segment.bytes=N",
        "'decompresses to more than limits.decompressedBatchBytes, 9', in the configuration of every node",
        "10 bytes in one request exceed the limit of 9, send smaller batches"
    })
    void namesTheLimitToRaise(String message, String expected) {
        // When
        var hint = Rejections.error(new Rejection(Rejection.Reason.RECORD_TOO_LARGE, message))
                .hint();

        // Then
        assertTrue(hint != null && hint.endsWith(expected), hint);
    }

    @Test
    void refusesChangesOnAFullDiskWithOnePieceOfAdvice() {
        // Given
        var guard = new FreeSpaceGuard(() -> 999, 1_000);
        guard.check();

        // When
        var error = Rejections.error(guard.refusal().orElseThrow());

        // Then
        assertEquals(ErrorCode.REFUSED, error.code());
        assertEquals("free disk space is below the reserve of 1000 bytes", error.message());
        assertEquals("free disk space, delete topics, or shorten their retention", error.hint());
    }

    @Test
    void marksOnlyTemporaryErrorsAsRetryable() {
        for (var reason : Rejection.Reason.values()) {
            boolean retryable = Rejections.error(new Rejection(reason, "")).retryable();
            boolean passes = switch (reason) {
                case NOT_LEADER, NOT_READY, OVERLOADED, TOO_MANY_PRODUCERS -> true;
                default -> false;
            };
            assertTrue(retryable == passes, () -> reason + " retryable: " + retryable);
        }
    }
}
