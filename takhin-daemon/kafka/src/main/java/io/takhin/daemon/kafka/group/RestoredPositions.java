package io.takhin.daemon.kafka.group;

import io.takhin.common.admin.topic.TopicDefinition;
import io.takhin.common.admin.topic.TopicRestore;
import io.takhin.common.backup.BackupInput;
import io.takhin.common.model.TopicNames;
import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.core.replica.BatchHeader;
import io.takhin.daemon.kafka.api.TopicIds;
import io.takhin.daemon.kafka.txn.CommittedBatches;
import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;

/**
 * Finds the committed offsets in one topic at a restore point. Callers first pass all batches to {@link #survey}, which
 * finds the aborted commits, and then pass the batches of {@code __consumer_offsets} to {@link #add}. Used by one
 * thread.
 */
public final class RestoredPositions {

    private final TopicDefinition topic;

    /** For each recovered partition, the offset after the saved records of each leader epoch. */
    private final Map<Integer, NavigableMap<Integer, Long>> epochEnds = new HashMap<>();

    private final GroupCoordinatorRecordSerde serde = new GroupCoordinatorRecordSerde();
    private final CommittedBatches committed = new CommittedBatches(TopicNames.CONSUMER_OFFSETS);
    private final SortedMap<String, Map<Integer, TopicRestore.Position>> groups = new TreeMap<>();
    private boolean surveyed;
    private int unreadable;

    public RestoredPositions(TopicDefinition topic) {
        this.topic = topic;
    }

    /** Reads the next batches of the topic, of {@code __consumer_offsets} or of {@code __transaction_state}. */
    public void survey(BackupInput.Batches read) {
        int partition = read.partition().partition();
        var batches = read.batches();
        if (!read.topic().equals(topic.name())) {
            committed.add(read.topic(), partition, batches);
        } else if (!topic.recoveriesOf(partition).isEmpty()) {
            var ends = epochEnds.computeIfAbsent(partition, _ -> new TreeMap<>());
            for (var header : BatchHeader.readAll(batches)) {
                ends.putIfAbsent(-1, batches.getLong(header.position()));
                ends.merge(
                        batches.getInt(header.position() + BatchFormat.LEADER_EPOCH),
                        BatchFormat.endOffsetAt(batches, header.position()),
                        Math::max);
            }
        }
    }

    /** The offset that the cluster would have returned, see {@link RecoveredOffsets}. */
    private long surviving(int partition, OffsetCommitValue commit) {
        var ends = epochEnds.getOrDefault(partition, Collections.emptyNavigableMap());
        return topic.recoveriesOf(partition).stream()
                .filter(recovery -> recovery > RecoveredOffsets.epochOf(commit.leaderEpoch()))
                .findFirst()
                .map(recovery -> Math.min(
                        commit.offset(),
                        ends.isEmpty() ? 0 : ends.lowerEntry(recovery).getValue()))
                .orElse(commit.offset());
    }

    /** Applies the next batches of {@code __consumer_offsets}. */
    public void add(BackupInput.Batches read) throws IOException {
        if (!surveyed) {
            committed.end();
            surveyed = true;
        }
        var batches = read.batches();
        for (var header : BatchHeader.readAll(batches)) {
            if (committed.contains(read.partition().partition(), batches, header.position())) {
                MemoryRecords.readableRecords(batches.slice(header.position(), header.sizeBytes()))
                        .records()
                        .forEach(this::apply);
            }
        }
    }

    private void apply(Record record) {
        try {
            var read = serde.deserialize(record.key(), record.value());
            if (read.key() instanceof OffsetCommitKey key && key.topic().equals(topic.name())) {
                var positions = groups.computeIfAbsent(key.group(), _ -> new TreeMap<>());
                if (read.value() != null
                        && read.value().message() instanceof OffsetCommitValue value
                        && isForTopic(value)) {
                    positions.put(
                            key.partition(),
                            new TopicRestore.Position(
                                    key.partition(), surviving(key.partition(), value), value.metadata()));
                } else {
                    positions.remove(key.partition());
                }
            }
        } catch (RuntimeException e) {
            unreadable++;
        }
    }

    /**
     * Whether a commit belongs to this topic. A commit can outlast its topic, and another topic may have taken the
     * name.
     */
    private boolean isForTopic(OffsetCommitValue commit) {
        return commit.topicId().equals(Uuid.ZERO_UUID)
                || TopicIds.id(commit.topicId()).toString().equals(topic.id());
    }

    /** The number of records that could not be read. The coordinator skips them as well. */
    public int unreadable() {
        return unreadable;
    }

    /** The positions by consumer group. */
    public SortedMap<String, List<TopicRestore.Position>> groups() {
        var all = new TreeMap<String, List<TopicRestore.Position>>();
        groups.forEach((group, positions) -> all.put(group, List.copyOf(positions.values())));
        all.values().removeIf(List::isEmpty);
        return all;
    }
}
