package io.takhin.daemon.cluster.group;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.replica.BatchHeader;
import io.takhin.daemon.port.Records;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ProducerStartsTest {

    private static final PartitionId PARTITION = new PartitionId(new TopicId(7, 1), 0);

    private final AtomicLong nanos = new AtomicLong();
    private final ProducerStarts starts = new ProducerStarts(nanos::get);

    private static BatchHeader batch(long producerId, int sequence) {
        return BatchHeader.readAll(Records.idempotent(producerId, 0, sequence, "a"))
                .getFirst();
    }

    @Test
    void aLaterBatchIsAheadUntilTheFirstWasProposed() {
        assertTrue(starts.isAhead(PARTITION, batch(1, 5)));
        assertFalse(starts.isAhead(PARTITION, batch(1, 0)));
        assertFalse(starts.isAhead(PARTITION, batch(1, 5)));
        assertTrue(starts.isAhead(PARTITION, batch(2, 5)));
    }

    @Test
    void aProducerWhoseStateHasExpiredContinuesSoon() {
        assertTrue(starts.isAhead(PARTITION, batch(1, 5)));
        nanos.addAndGet(ProducerStarts.DISORDER_NANOS);
        assertFalse(starts.isAhead(PARTITION, batch(1, 5)));
    }

    @Test
    void aNewLeaderWaitsForTheFirstBatchAgain() {
        starts.isAhead(PARTITION, batch(1, 0));
        starts.clear();
        assertTrue(starts.isAhead(PARTITION, batch(1, 5)));
    }
}
