package io.takhin.cli.record.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class CommitsTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final TopicPartition KEPT = new TopicPartition("orders", 0);
    private static final TopicPartition REVOKED = new TopicPartition("orders", 1);

    private final Group group = new Group();

    /** A consumer that records the offsets of its group. */
    private static final class Group extends MockConsumer<byte[], byte[]> {

        private final Map<TopicPartition, Long> offsets = new HashMap<>();
        private final Queue<KafkaException> failures = new ArrayDeque<>();

        private Group() {
            super("earliest");
        }

        @Override
        public synchronized void commitSync(Map<TopicPartition, OffsetAndMetadata> committed, Duration timeout) {
            if (!failures.isEmpty()) {
                throw failures.remove();
            }
            committed.values().forEach(offset -> assertEquals("", offset.metadata()));
            committed.forEach((partition, offset) -> offsets.put(partition, offset.offset()));
        }
    }

    @Test
    void ignoresAcknowledgementsOfPartitionsThatWereRevoked() throws IOException {
        // Given: one partition comes back, and its record is read again
        var script = new PipedOutputStream();
        var commits = Commits.manual(new PipedInputStream(script));
        commits.written(REVOKED, 7, Optional.empty(), 10);
        commits.written(KEPT, 3, Optional.empty(), 10);
        commits.revoked(List.of(REVOKED));
        commits.written(REVOKED, 7, Optional.empty(), 10);

        // When
        try (script) {
            script.write("\n\n".getBytes(StandardCharsets.US_ASCII));
        }
        while (!commits.isEnded()) {
            Thread.onSpinWait();
        }
        commits.commit(group, TIMEOUT);

        // Then
        assertEquals(Map.of(KEPT, 4L), group.offsets);
    }

    @Test
    void reportsAnAcknowledgementThatARevocationHasDiscardedUntilTheMemberResumes() {
        for (boolean acknowledgedFirst : List.of(true, false)) {
            // Given
            var commits = Commits.automatic();
            commits.written(REVOKED, 7, Optional.empty(), 10);
            commits.flushed(acknowledgedFirst ? 0 : 10);

            // When
            commits.revoked(List.of(REVOKED));
            commits.flushed(0);

            // Then
            assertTrue(commits.hasUnconfirmed());
            commits.resumed();
            assertFalse(commits.hasUnconfirmed());
        }
    }

    @Test
    void repeatsACommitThatWasInterrupted() {
        // Given
        var commits = Commits.automatic();
        commits.written(KEPT, 5, Optional.empty(), 10);
        commits.flushed(0);
        group.failures.add(new InterruptException("signal"));
        var _ = Thread.interrupted(); // set by that constructor
        assertThrows(InterruptException.class, () -> commits.commit(group, TIMEOUT));

        // When
        commits.commit(group, TIMEOUT);

        // Then
        assertEquals(Map.of(KEPT, 6L), group.offsets);
    }

    @Test
    void repeatsACommitThatTimedOut() {
        // Given
        var commits = Commits.automatic();
        commits.written(KEPT, 5, Optional.empty(), 10);
        commits.flushed(0);
        group.failures.add(new TimeoutException());
        assertThrows(TimeoutException.class, () -> commits.commit(group, TIMEOUT));

        // When
        commits.commit(group, TIMEOUT);

        // Then
        assertEquals(Map.of(KEPT, 6L), group.offsets);
    }

    @Test
    void commitsAfterTheRebalanceWhatItPrevented() {
        // Given
        group.failures.add(new RebalanceInProgressException());
        group.failures.add(new CommitFailedException());
        var commits = Commits.automatic();
        commits.written(KEPT, 3, Optional.empty(), 10);
        commits.written(REVOKED, 7, Optional.empty(), 10);
        commits.flushed(0);

        // When
        commits.commit(group, TIMEOUT);
        commits.commit(group, TIMEOUT);
        boolean waiting = commits.isWaiting();
        commits.revoked(List.of(REVOKED));
        commits.commit(group, TIMEOUT);

        // Then
        assertTrue(waiting);
        assertEquals(Map.of(KEPT, 4L), group.offsets);
        assertFalse(commits.isWaiting());
    }
}
