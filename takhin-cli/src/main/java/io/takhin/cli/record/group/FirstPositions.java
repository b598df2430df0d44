package io.takhin.cli.record.group;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.TopicPartition;

/**
 * Checks the first records of each newly assigned partition against its committed offset. Kafka's consumer notices that
 * a recovery has truncated a log only after it has read a record, which gives it a leader epoch. But the cluster lowers
 * the committed offset in a recovery, so that offset is fetched again when the first records arrive. Used by one
 * thread.
 */
final class FirstPositions {

    private final Set<TopicPartition> unread = new HashSet<>();

    void assigned(Collection<TopicPartition> partitions) {
        unread.addAll(partitions);
    }

    /** The partitions whose records may be used. The others are read again from their committed offsets. */
    List<TopicPartition> confirmed(Consumer<?, ?> consumer, ConsumerRecords<?, ?> records) {
        var confirmed = new ArrayList<>(records.partitions());
        var first = confirmed.stream().filter(unread::contains).collect(Collectors.toSet());
        if (unread.removeAll(first)) {
            consumer.committed(first).forEach((partition, committed) -> {
                if (committed != null
                        && committed.offset()
                                != records.records(partition).getFirst().offset()) {
                    consumer.seek(partition, committed);
                    confirmed.remove(partition);
                }
            });
        }
        return confirmed;
    }
}
