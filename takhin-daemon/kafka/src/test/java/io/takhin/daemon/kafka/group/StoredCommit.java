package io.takhin.daemon.kafka.group;

import io.takhin.common.admin.topic.TopicDefinition;
import io.takhin.common.admin.topic.TopicRestore;
import io.takhin.common.backup.BackupInput;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicNames;
import io.takhin.daemon.kafka.api.TopicIds;
import io.takhin.daemon.port.Partitions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalLong;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/** An offset as the group coordinator stores it, and the ways in which it is read back. */
public record StoredCommit(PartitionId partition, long offset, int epoch) {

    /** What a node stores for the commit of a client with this software name. */
    public static StoredCommit of(Partitions node, String client, PartitionId partition, long offset, int epoch) {
        return new StoredCommit(
                partition,
                offset,
                new RecoveredOffsets(node).storedEpoch(new ClientInformation(client, "1"), partition, epoch));
    }

    /** What a node answers to OffsetFetch. Blocks. */
    public long fetched(Partitions node) {
        var answer = new OffsetFetchResponsePartitions()
                .setPartitionIndex(partition.partition())
                .setCommittedOffset(offset)
                .setCommittedLeaderEpoch(epoch);
        var topic = new OffsetFetchResponseTopics()
                .setTopicId(TopicIds.uuid(partition.topicId()))
                .setPartitions(List.of(answer));
        new RecoveredOffsets(node)
                .correct(new OffsetFetchResponseGroup().setTopics(List.of(topic)))
                .join();
        return answer.committedOffset();
    }

    /** What {@code topic restore} commits, given the saved batches of the partition. */
    public OptionalLong restored(TopicDefinition topic, List<ByteBuffer> batches) {
        var positions = new RestoredPositions(topic);
        batches.forEach(batch -> positions.survey(new BackupInput.Batches(topic.name(), partition, 0, batch)));
        var serde = new GroupCoordinatorRecordSerde();
        var commit = CoordinatorRecord.record(
                new OffsetCommitKey().setGroup("g").setTopic(topic.name()).setPartition(partition.partition()),
                new ApiMessageAndVersion(
                        new OffsetCommitValue()
                                .setOffset(offset)
                                .setLeaderEpoch(epoch)
                                .setTopicId(TopicIds.uuid(partition.topicId())),
                        (short) 4));
        var saved = MemoryRecords.withRecords(
                Compression.NONE, new SimpleRecord(serde.serializeKey(commit), serde.serializeValue(commit)));
        try {
            positions.add(new BackupInput.Batches(TopicNames.CONSUMER_OFFSETS, partition, 0, saved.buffer()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return positions.groups().getOrDefault("g", List.of()).stream()
                .mapToLong(TopicRestore.Position::offset)
                .findFirst();
    }
}
