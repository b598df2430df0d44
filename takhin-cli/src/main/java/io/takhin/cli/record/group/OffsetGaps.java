package io.takhin.cli.record.group;

import io.takhin.cli.record.data.DeletedOffsets;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Notices when Kafka's consumer has jumped over deleted records, which it only logs. Compaction and transactions also
 * leave gaps, so each is compared with the log start offset. Used by one thread.
 */
final class OffsetGaps {

    private final DeletedOffsets deleted;
    private final Map<TopicPartition, Long> expected = new HashMap<>();
    private Map<TopicPartition, Long> starts = Map.of();
    private Map<TopicPartition, Long> ends = Map.of();

    OffsetGaps(DeletedOffsets deleted) {
        this.deleted = deleted;
    }

    /** Sets the log start and end offsets at the beginning of a read that stops at the end offsets. */
    void pin(Map<TopicPartition, Long> logStarts, Map<TopicPartition, Long> logEnds) {
        starts = logStarts;
        ends = logEnds;
    }

    /**
     * Sets the next expected offset of each assigned partition: its committed offset, or else its offset in
     * {@code chosen}, or else its log start offset.
     */
    void assigned(Consumer<?, ?> consumer, Collection<TopicPartition> partitions, Map<TopicPartition, Long> chosen) {
        var committed = consumer.committed(Set.copyOf(partitions));
        for (var partition : partitions) {
            var offset = committed.get(partition);
            long first = chosen.getOrDefault(partition, starts.getOrDefault(partition, Long.MAX_VALUE));
            expected.put(partition, offset == null ? first : offset.offset());
        }
    }

    /** Checks the result of a poll. Partitions with records that are not {@code confirmed} will be read again. */
    void polled(Consumer<?, ?> consumer, ConsumerRecords<?, ?> records, Collection<TopicPartition> confirmed) {
        var reached = new HashMap<TopicPartition, Long>();
        var next = new HashMap<TopicPartition, Long>();
        records.nextOffsets().forEach((partition, after) -> {
            var read = records.records(partition);
            if (read.isEmpty() || confirmed.contains(partition)) {
                reached.put(
                        partition,
                        read.isEmpty() ? after.offset() : read.getFirst().offset());
                next.put(partition, after.offset());
            }
        });
        check(consumer, reached);
        expected.putAll(next);
    }

    /** Checks the known positions, because no poll returns a partition whose remaining records were all deleted. */
    void ended(Consumer<?, ?> consumer) {
        var reached = new HashMap<TopicPartition, Long>();
        for (var partition : consumer.assignment()) {
            try {
                reached.put(partition, consumer.position(partition, Duration.ZERO));
            } catch (TimeoutException e) {
                // The position is unknown. Nothing was committed beyond a gap in this partition, so the next run
                // reports the gap.
            }
        }
        check(consumer, reached);
    }

    private void check(Consumer<?, ?> consumer, Map<TopicPartition, Long> reached) {
        reached.replaceAll((partition, offset) -> Math.min(offset, ends.getOrDefault(partition, offset)));
        reached.entrySet().removeIf(at -> at.getValue() <= expected.getOrDefault(at.getKey(), Long.MAX_VALUE));
        if (!reached.isEmpty()) {
            consumer.beginningOffsets(reached.keySet())
                    .forEach((partition, logStart) -> deleted.report(
                            partition.topic(),
                            partition.partition(),
                            expected.getOrDefault(partition, logStart),
                            Math.min(logStart, reached.getOrDefault(partition, logStart)),
                            starts.getOrDefault(partition, Long.MAX_VALUE)));
        }
    }
}
