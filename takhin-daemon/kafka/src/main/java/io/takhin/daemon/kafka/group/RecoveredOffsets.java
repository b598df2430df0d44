package io.takhin.daemon.kafka.group;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.kafka.api.EpochEnds;
import io.takhin.daemon.kafka.api.TopicIds;
import io.takhin.daemon.port.Partitions;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Keeps consumer groups from skipping the records that are written after a recovery has shortened a log. When an offset
 * that was committed before the recovery is fetched, it is capped at the offset where the recovery resumed the log.
 * Nothing is rewritten, so this also holds for groups with members, and for a recovery that was interrupted.
 *
 * <p>The leader epoch of a commit shows whether the commit precedes a recovery. Many clients send no epoch, so
 * {@code -1 - epoch} of the partition's last recovery is stored for them, which is Kafka's -1 if there was no recovery.
 */
record RecoveredOffsets(Partitions backend) {

    private static final String JAVA_CLIENT = "apache-kafka-java";

    /** What is stored as the leader epoch of a commit. Some clients, such as Sarama, send 0 when they know none. */
    int storedEpoch(ClientInformation client, PartitionId id, int committedEpoch) {
        boolean known = committedEpoch > 0
                || (committedEpoch == 0 && client.softwareName().equals(JAVA_CLIENT));
        return known
                ? committedEpoch
                : backend.metadata()
                        .generation(id)
                        .lastRecovery()
                        .map(epoch -> -1 - epoch)
                        .orElse(Math.max(-1, committedEpoch));
    }

    /**
     * Decodes the stored epoch of a commit. The result precedes exactly those recoveries that happened after the
     * commit.
     */
    static int epochOf(int stored) {
        return stored < 0 ? -1 - stored : stored;
    }

    /** Corrects the offsets in a response. Fails with a retriable error if it needs a partition without a leader. */
    CompletableFuture<OffsetFetchResponseGroup> correct(OffsetFetchResponseGroup group) {
        var image = backend.metadata();
        CompletableFuture<?> all = CompletableFuture.completedFuture(null);
        for (var topic : group.topics()) {
            for (var state :
                    TopicIds.find(image, topic.topicId(), topic.name()).stream().toList()) {
                for (var committed : topic.partitions()) {
                    // One after another, because the queues for lookups are bounded.
                    all = committed.committedOffset() < 0
                            ? all
                            : all.thenCompose(_ -> correct(state.partition(committed.partitionIndex()), committed));
                }
            }
        }
        return all.handle((_, failure) -> {
            if (failure != null) {
                throw Errors.COORDINATOR_LOAD_IN_PROGRESS.exception("a recovered partition is unavailable");
            }
            return group;
        });
    }

    private CompletableFuture<Void> correct(PartitionId id, OffsetFetchResponsePartitions committed) {
        int stored = committed.committedLeaderEpoch();
        // Hide an epoch that is encoded or precedes a recovery, because a client may send it back with later offsets.
        boolean hidden = stored < 0
                || backend.metadata().generation(id).recoveryAfter(stored).isPresent();
        return EpochEnds.surviving(backend, id, epochOf(stored), committed.committedOffset())
                .thenAccept(offset -> {
                    if (hidden || offset < committed.committedOffset()) {
                        committed
                                .setCommittedOffset(offset)
                                .setCommittedLeaderEpoch(RecordBatch.NO_PARTITION_LEADER_EPOCH);
                    }
                });
    }
}
