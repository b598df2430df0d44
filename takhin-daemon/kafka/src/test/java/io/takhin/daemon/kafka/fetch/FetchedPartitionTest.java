package io.takhin.daemon.kafka.fetch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.core.Rejection.Reason;
import io.takhin.daemon.kafka.api.KafkaErrors;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class FetchedPartitionTest {

    /** What Kafka's consumer handles; it fails on any other code. */
    private static final Set<Errors> HANDLED = Set.of(
            Errors.NOT_LEADER_OR_FOLLOWER,
            Errors.KAFKA_STORAGE_ERROR,
            Errors.UNKNOWN_TOPIC_OR_PARTITION,
            Errors.OFFSET_OUT_OF_RANGE,
            Errors.CORRUPT_MESSAGE,
            Errors.UNKNOWN_SERVER_ERROR);

    @ParameterizedTest
    @EnumSource(
            value = Reason.class,
            names = {
                "NOT_READY",
                "OVERLOADED",
                "NOT_LEADER",
                "STORAGE_FAILED",
                "UNKNOWN_PARTITION",
                "OFFSET_OUT_OF_RANGE",
                "CORRUPT_BATCH",
                "INTERNAL"
            })
    void hasOnlyErrorsThatConsumersHandle(Reason reason) {
        // When
        var refused = FetchedPartition.refused(new FetchKey(Uuid.ZERO_UUID, "t", 0), KafkaErrors.of(reason));

        // Then
        var error = Errors.forCode(refused.data().errorCode());
        assertTrue(HANDLED.contains(error), error::name);
        assertEquals(
                reason == Reason.NOT_LEADER || reason == Reason.NOT_READY || reason == Reason.OVERLOADED,
                error == Errors.NOT_LEADER_OR_FOLLOWER);
    }
}
