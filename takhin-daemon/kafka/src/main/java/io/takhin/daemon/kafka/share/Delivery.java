package io.takhin.daemon.kafka.share;

import java.util.List;
import org.apache.kafka.common.message.ShareFetchResponseData.AcquiredRecords;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ApiError;

/**
 * What a member gets from one partition.
 *
 * @param records the batches with the acquired records, and perhaps others
 * @param readableBytes how much was read, whether it was acquired or not
 */
record Delivery(ApiError error, BaseRecords records, List<AcquiredRecords> acquired, int readableBytes) {

    static final Delivery NOTHING = nothing(0);

    static Delivery nothing(int readableBytes) {
        return new Delivery(ApiError.NONE, MemoryRecords.EMPTY, List.of(), readableBytes);
    }

    /** Converts the error to one that share consumers expect: they throw on others, or ignore the partition. */
    static Delivery failed(ApiError error) {
        var expected = switch (error.error()) {
            case TOPIC_AUTHORIZATION_FAILED, UNKNOWN_TOPIC_ID, UNKNOWN_TOPIC_OR_PARTITION, KAFKA_STORAGE_ERROR ->
                error.error();
            case NOT_LEADER_OR_FOLLOWER,
                    FENCED_LEADER_EPOCH,
                    LEADER_NOT_AVAILABLE,
                    REQUEST_TIMED_OUT,
                    COORDINATOR_NOT_AVAILABLE,
                    COORDINATOR_LOAD_IN_PROGRESS,
                    NOT_COORDINATOR,
                    FENCED_STATE_EPOCH -> Errors.NOT_LEADER_OR_FOLLOWER;
            default -> Errors.UNKNOWN_SERVER_ERROR;
        };
        return new Delivery(new ApiError(expected, error.messageWithFallback()), MemoryRecords.EMPTY, List.of(), 0);
    }

    int count() {
        return acquired.stream()
                .mapToInt(range -> (int) (range.lastOffset() - range.firstOffset() + 1))
                .sum();
    }

    /**
     * Whether the client should get this result at once: it has records, or an error other than UNKNOWN_SERVER_ERROR.
     * After that error, the client would repeat the request without a pause.
     */
    boolean isUrgent() {
        return !acquired.isEmpty() || (error.isFailure() && !error.is(Errors.UNKNOWN_SERVER_ERROR));
    }
}
