package io.takhin.daemon.mirror;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class WrittenOffsetsTest {

    private static final PartitionId PARTITION = new PartitionId(new TopicId(1, 2), 0);
    private static final Duration RETENTION = Duration.ofSeconds(100);

    private final WrittenOffsets written = new WrittenOffsets();

    @Test
    void renewsAnOffsetAfterATenthOfTheRetention() {
        // When
        written.committed(PARTITION, 5, 1000);

        // Then
        assertFalse(written.foundEqual(PARTITION, 5, true, RETENTION, 10_999));
        assertTrue(written.foundEqual(PARTITION, 5, false, RETENTION, 11_000));
    }

    @Test
    void renewsAnOffsetOfUnknownAgeAtOnceOnlyForAPromotion() {
        assertFalse(written.foundEqual(PARTITION, 5, false, RETENTION, 1000));
        assertTrue(written.foundEqual(PARTITION, 5, true, RETENTION, 1000));
        assertTrue(written.foundEqual(PARTITION, 5, false, RETENTION, 11_000));
    }
}
