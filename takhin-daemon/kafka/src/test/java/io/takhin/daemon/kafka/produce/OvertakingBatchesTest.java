package io.takhin.daemon.kafka.produce;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection.Reason;
import io.takhin.daemon.core.replica.Appended;
import io.takhin.daemon.kafka.api.KafkaErrors;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class OvertakingBatchesTest {

    private static final PartitionId PARTITION = new PartitionId(new TopicId(1, 2), 0);
    private static final Outcome<Appended> NOT_LEADER = Outcome.reject(Reason.NOT_LEADER, "");
    private static final Outcome<Appended> OUT_OF_ORDER = Outcome.reject(Reason.OUT_OF_ORDER_SEQUENCE, "");

    private final OvertakingBatches batches = new OvertakingBatches();

    private Errors reported(int sequence, Outcome<Appended> outcome, int second) {
        var header = ByteBuffer.allocate(BatchFormat.RECORDS)
                .putLong(BatchFormat.PRODUCER_ID, 7)
                .putInt(BatchFormat.BASE_SEQUENCE, sequence);
        return KafkaErrors.of(batches.reported(PARTITION, header, outcome, TimeUnit.SECONDS.toNanos(second)))
                .error();
    }

    @Test
    void letsTheBatchesAfterARefusedOneBeRetried() {
        // Given
        reported(191, NOT_LEADER, 0);
        reported(192, NOT_LEADER, 0);
        // Then
        assertEquals(Errors.NOT_LEADER_OR_FOLLOWER, reported(200, OUT_OF_ORDER, 2));
        assertEquals(Errors.NOT_LEADER_OR_FOLLOWER, reported(192, OUT_OF_ORDER, 3));
    }

    @Test
    void reportsAGapBeforeTheRefusedBatch() {
        reported(191, NOT_LEADER, 0);
        assertEquals(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER, reported(191, OUT_OF_ORDER, 2));
    }

    @Test
    void reportsAGapOnceTheRefusedBatchIsWritten() {
        reported(191, NOT_LEADER, 0);
        reported(191, Outcome.done(new Appended(0, 1, -1, 0, false)), 1);
        assertEquals(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER, reported(200, OUT_OF_ORDER, 2));
    }

    @Test
    void reportsAGapIfTheRefusedBatchIsNotSentAgain() {
        reported(191, NOT_LEADER, 0);
        assertEquals(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER, reported(192, OUT_OF_ORDER, 31));
    }
}
