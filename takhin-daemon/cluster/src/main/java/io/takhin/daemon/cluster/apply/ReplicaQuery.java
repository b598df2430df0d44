package io.takhin.daemon.cluster.apply;

import io.takhin.common.json.RecordJson;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.port.log.LogDigest;
import io.takhin.daemon.port.log.LogLoss;
import io.takhin.raft.loss.LogReport;
import io.takhin.raft.peer.PeerIdentity;
import io.takhin.raft.peer.PeerMessage;
import io.takhin.raft.peer.RecoveryEpoch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The RPCs between replicas that do not go through the Raft log. They are sent as JSON, so the names of these records
 * and of their components are part of the wire format. A {@code history} is the {@code Generation.history} that the log
 * must have.
 */
public sealed interface ReplicaQuery {

    /**
     * Parses the request in a message. {@code unknown} decides whether fields of a later release are ignored or
     * refused.
     */
    static ReplicaQuery read(PeerMessage message, RecordJson.Unknown unknown) throws IOException {
        if (message.kind() != PeerMessage.Kind.QUERY) {
            throw new IOException("not a request to a replica");
        }
        return read(message.content(), unknown);
    }

    /** Whether nodes that are not members of the cluster may send this request. */
    static boolean isPublic(ByteBuffer query) {
        var request = read(query, RecordJson.Unknown.IGNORE);
        return request instanceof Status || request instanceof Admit;
    }

    /** Parses a request from JSON. */
    static ReplicaQuery read(ByteBuffer json, RecordJson.Unknown unknown) {
        var bytes = new byte[json.remaining()];
        json.duplicate().get(bytes);
        return RecordJson.read(bytes, ReplicaQuery.class, unknown);
    }

    /** Requests the newest snapshot on disk: term, index and body. */
    record NewestSnapshot() implements ReplicaQuery {}

    /**
     * Requests a further part of the newest snapshot, if it was too large for one reply. {@code position} counts from
     * the end of the header; see {@link SnapshotTransfer}.
     */
    record SnapshotPart(int position) implements ReplicaQuery {}

    /**
     * Requests a further part of the batch that contains an offset, if the batch was too large for one reply; see
     * {@link LargeBatch}.
     */
    record BatchPart(TopicId id, int partition, long offset, int position) implements ReplicaQuery {}

    /**
     * Requests complete batches of a partition from an offset on, at least one and otherwise at most {@code bytesMax}
     * bytes.
     */
    record Records(TopicId id, int partition, int history, long offset, int bytesMax) implements ReplicaQuery {}

    /**
     * Requests the first valid batches that end after an offset, from the files of a replica that may be offline. A
     * {@code position} after 0 requests a further part of a {@link LargeBatch}.
     */
    record ValidRecords(TopicId id, int partition, int history, long offset, int position) implements ReplicaQuery {}

    /**
     * Requests a {@link SalvageResult}. The sender repeats it while that is pending.
     *
     * @param requestId distinguishes a new request from a repetition
     * @param accepted what a salvage may lose; null to only examine the replica
     */
    record Salvage(
            TopicId id,
            int partition,
            long requestId,
            @Nullable LogLoss accepted) implements ReplicaQuery {}

    /**
     * Requests one byte: 1 if the replica has read all its records and found them intact for the membership change that
     * {@code occasion} identifies.
     */
    record Verified(long occasion) implements ReplicaQuery {}

    /** Requests the start offset of a partition, as 8 bytes; it is negative unless the replica is online and intact. */
    record StartOffset(TopicId id, int partition, int history) implements ReplicaQuery {}

    /** Requests the node's status, which includes its view of the cluster. */
    record Status() implements ReplicaQuery {}

    /**
     * Assigns a node that waits to be added to this cluster. {@code index} is an index of the metadata log after all
     * earlier membership changes.
     */
    record Join(String clusterId, int nodeId, RecoveryEpoch epoch, long index) implements ReplicaQuery {}

    /**
     * Requests admission for an initial voter with a new directory. {@code votersKey} identifies its list of initial
     * voters. The reply is a {@link PeerAdmission}.
     */
    record Admit(String votersKey, int nodeId, String incarnation) implements ReplicaQuery {

        /**
         * Returns this request after checking that it comes from the node that it names.
         *
         * @throws IOException if another node has sent it
         */
        public Admit from(PeerIdentity sender) throws IOException {
            if (sender.nodeId() != nodeId) {
                throw new IOException("another node requests admission for node " + nodeId);
            }
            return this;
        }
    }

    /** A request to a partition from a node without a replica. {@code PartitionQueryHandler} produces the reply. */
    record OnPartition(TopicId id, int partition, PartitionQuery query) implements ReplicaQuery {}

    /** Requests the offset range of each partition once an index is applied, for comparing replicas. */
    record Extents(long index) implements ReplicaQuery {}

    /** Requests the hashes of these offset ranges, once an index is applied. */
    record Hash(long index, List<Extent> extents) implements ReplicaQuery {}

    /**
     * Requests the progress of snapshots. If the newest snapshot ends before {@code index}, the replica starts another
     * snapshot. The answer is {@link SnapshotProgress}.
     */
    record TakeSnapshot(long index) implements ReplicaQuery {}

    /** Makes the replica delete its Raft log before its newest snapshot. The answer is empty. */
    record ReleaseLog() implements ReplicaQuery {}

    /** Requests a {@link LogReport}. */
    record ReportLog() implements ReplicaQuery {}

    /**
     * Progress of a replica.
     *
     * @param applied the index of the last applied entry
     * @param index the index of the newest snapshot on disk, -1 without one
     * @param problem why the last snapshot failed, empty if it did not
     */
    record SnapshotProgress(long applied, long index, String problem) {}

    /**
     * Makes a replica of an abandoned data group apply all of its log, since the last entries may have been committed
     * without its knowledge. The reply is empty.
     */
    record ApplyLog() implements ReplicaQuery {}

    /** A request of a recovery. A node serves it whatever Raft group the message names, since the epochs may differ. */
    record Recovery(RecoveryQuery query) implements ReplicaQuery {}

    /** Announces that a node has become the leader of a data group, so that the receiver polls its status at once. */
    record Elected(int nodeId) implements ReplicaQuery {}

    /** Announces that a member stops because an earlier cluster has called it, so that the receiver stops too. */
    record Yielded(int nodeId, String earlierClusterId) implements ReplicaQuery {}

    /** Requests one byte: 1 if the replica could take over the leadership now. */
    record CanTakeOver() implements ReplicaQuery {}

    /** Requests the {@link Sizes} of a data group's topics. */
    record TopicSizes() implements ReplicaQuery {}

    /** The size of each topic's partitions in a data group, in bytes, by the topic's name. */
    record Sizes(Map<String, Long> bytes) {}

    /** A {@link LogDigest.Range} of a partition. */
    record Extent(
            TopicId id,
            int partition,
            long startOffset,
            long endOffset,
            @Nullable Long exactOffset,
            @Nullable Long stableOffset) {

        /**
         * Creates the extent of a range. Omits components with their usual values, because one message has all
         * partitions of a data group.
         */
        public static Extent of(PartitionId id, LogDigest.Range range) {
            return new Extent(
                    id.topicId(),
                    id.partition(),
                    range.startOffset(),
                    range.endOffset(),
                    range.exactOffset() == range.startOffset() ? null : range.exactOffset(),
                    range.stableOffset() == range.endOffset() ? null : range.stableOffset());
        }

        public PartitionId partitionId() {
            return new PartitionId(id, partition);
        }

        public LogDigest.Range range() {
            return new LogDigest.Range(
                    startOffset,
                    exactOffset == null ? startOffset : exactOffset,
                    stableOffset == null ? endOffset : stableOffset,
                    endOffset);
        }
    }
}
