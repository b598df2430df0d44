package io.takhin.daemon.memory;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.replica.BatchHeader;
import org.junit.jupiter.api.Test;

class ProducerAdmissionTest {

    private static final PartitionId PARTITION = new PartitionId(new TopicId(7, 1), 0);

    private final ProducerAdmission admission = new ProducerAdmission(0);
    private boolean hasRoom;
    private long nanos;

    private boolean admits(long id, int sequence) {
        var batch = new BatchHeader(0, 70, false, false, 0, id, (short) 0, sequence);
        return admission.admits(PARTITION, batch, hasRoom, nanos);
    }

    @Test
    void noBatchOvertakesARefusedOneHoweverManyProducersWait() {
        // Given
        for (int id = 0; id < 2 * ProducerAdmission.DECISIONS_MAX; id++) {
            admits(id, 5);
        }

        // When
        hasRoom = true;

        // Then
        assertFalse(admits(0, 6));
        assertFalse(admits(0, 7));
        assertTrue(admits(0, 5));
        assertTrue(admits(0, 6));
    }

    @Test
    void aProducerThatHasGivenUpABatchContinuesLater() {
        // Given
        admits(1, 0);
        hasRoom = true;
        boolean early = admits(1, 1);

        // When
        nanos += ProducerAdmission.REMEMBERED_NANOS;

        // Then
        assertFalse(early);
        assertTrue(admits(1, 1));
    }
}
