package io.takhin.daemon.kafka.mirror;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class WrittenOffsetsTest {

    private static final PartitionId PARTITION = new PartitionId(new TopicId(1, 2), 0);
    private static final Duration RETENTION = Duration.ofSeconds(100);

    private final WrittenOffsets written = new WrittenOffsets();

    @Test
    void isFreshForATenthOfTheRetention() {
        // When
        written.put(PARTITION, 5, 1000);

        // Then
        assertTrue(written.isFresh(PARTITION, 5, RETENTION, 10_999));
        assertFalse(written.isFresh(PARTITION, 5, RETENTION, 11_000));
    }

    @Test
    void isNotFreshIfSomebodyElseHasCommittedItOrTheOutcomeIsUnknown() {
        // Given
        written.put(PARTITION, 5, 1000);
        assertFalse(written.isFresh(PARTITION, 6, RETENTION, 1000));

        // When
        written.forget(List.of(PARTITION));

        // Then
        assertFalse(written.isFresh(PARTITION, 5, RETENTION, 1000));
    }
}
