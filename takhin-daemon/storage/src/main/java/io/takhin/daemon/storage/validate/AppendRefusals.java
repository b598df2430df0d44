package io.takhin.daemon.storage.validate;

import static io.takhin.daemon.core.Rejection.Reason.CORRUPT_BATCH;
import static io.takhin.daemon.core.Rejection.Reason.INVALID_RECORD;
import static io.takhin.daemon.core.Rejection.Reason.INVALID_TIMESTAMP;
import static io.takhin.daemon.core.Rejection.Reason.RECORD_TOO_LARGE;
import static io.takhin.daemon.core.Rejection.Reason.UNSUPPORTED_FORMAT;

import io.takhin.daemon.core.Rejection;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.InvalidTimestampException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.UnsupportedCompressionTypeException;
import org.apache.kafka.common.errors.UnsupportedForMessageFormatException;
import org.apache.kafka.storage.internals.log.RecordValidationException;

/** Maps the exceptions that Kafka's validator throws for a batch to rejections. */
final class AppendRefusals {

    /** Maximum number of invalid records listed in a rejection. A batch may have a million. */
    private static final int INVALID_RECORDS_MAX = 1000;

    private AppendRefusals() {}

    /** The rejection for an exception; empty if the exception is an internal error. */
    static Optional<Rejection> of(RuntimeException e) {
        return reason(e).map(reason -> new Rejection(reason, message(e), invalidRecords(e)));
    }

    private static Optional<Rejection.Reason> reason(RuntimeException e) {
        return Optional.ofNullable(
                switch (e) {
                    case RecordValidationException validation ->
                        reason(validation.invalidException()).orElse(INVALID_RECORD);
                    case CorruptRecordException _ -> CORRUPT_BATCH;
                    case RecordTooLargeException _ -> RECORD_TOO_LARGE;
                    case InvalidTimestampException _ -> INVALID_TIMESTAMP;
                    case InvalidRecordException _ -> INVALID_RECORD;
                    case UnsupportedCompressionTypeException _ -> UNSUPPORTED_FORMAT;
                    case UnsupportedForMessageFormatException _ -> UNSUPPORTED_FORMAT;
                    // Thrown for records of a compressed batch whose offsets are not consecutive.
                    case UnsupportedOperationException _ -> INVALID_RECORD;
                    // Thrown by decompressors for invalid data.
                    case KafkaException plain when plain.getClass() == KafkaException.class -> CORRUPT_BATCH;
                    default -> null;
                });
    }

    private static List<Rejection.InvalidRecord> invalidRecords(RuntimeException e) {
        return e instanceof RecordValidationException validation
                ? validation.recordErrors().stream()
                        .limit(INVALID_RECORDS_MAX)
                        .map(error -> new Rejection.InvalidRecord(error.batchIndex, error.message))
                        .toList()
                : List.of();
    }

    private static String message(RuntimeException e) {
        if (e instanceof RecordValidationException validation
                && !validation.recordErrors().isEmpty()) {
            var first = validation.recordErrors().getFirst();
            return "record " + first.batchIndex + " of the batch: " + first.message;
        }
        var message = e.getMessage();
        return message == null ? e.getClass().getSimpleName() : message;
    }
}
