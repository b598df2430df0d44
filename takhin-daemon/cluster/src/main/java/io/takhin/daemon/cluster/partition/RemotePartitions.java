package io.takhin.daemon.cluster.partition;

import static io.takhin.daemon.cluster.group.AsyncOutcomes.refused;

import io.takhin.common.json.RecordJson;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.cluster.apply.LargeBatch;
import io.takhin.daemon.cluster.apply.PartitionQuery;
import io.takhin.daemon.cluster.apply.ReplicaQuery;
import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.daemon.cluster.propose.Peers;
import io.takhin.daemon.cluster.propose.ProposalReply;
import io.takhin.daemon.cluster.status.DataGroupLocations;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection.Reason;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.port.LeaderReply;
import io.takhin.daemon.port.log.ReadRequest;
import io.takhin.daemon.port.log.ReadResult;
import io.takhin.raft.RaftMember;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Forwards requests for partitions that have no replica on this node to their leaders. Thread-safe; does not block. */
public record RemotePartitions(
        Supplier<MetadataImage> metadata, DataGroupLocations locations, RaftGroupIds ids, Peers peers) {

    private static final long SIZES_MS = 1000;

    /** The size of each topic's partitions in some data groups, by its name; groups that do not answer are left out. */
    public CompletableFuture<Map<String, Long>> sizes(List<Integer> groups) {
        var sums = new ConcurrentHashMap<String, Long>();
        var answers = CompletableFuture.allOf(groups.stream()
                .flatMap(group -> locations.leader(group).stream()
                        .map(leader -> peers.query(ids.data(group), leader, new ReplicaQuery.TopicSizes())))
                .map(asked -> asked.thenAccept(
                        answer -> RecordJson.read(answer, ReplicaQuery.Sizes.class, RecordJson.Unknown.IGNORE)
                                .bytes()
                                .forEach((topic, bytes) -> sums.merge(topic, bytes, Long::sum))))
                .toArray(CompletableFuture[]::new));
        return peers.time()
                .completeOnTimeout(answers, null, Duration.ofMillis(SIZES_MS))
                .handle((_, _) -> Map.copyOf(sums));
    }

    /**
     * Sends a request to the leader of a partition's data group. It is rejected with NOT_READY if there is no leader,
     * or the leader does not reply.
     *
     * @param group the number of the data group
     * @param read parses the reply
     */
    <T> CompletableFuture<Outcome<T>> query(PartitionId id, int group, PartitionQuery query, Function<byte[], T> read) {
        var request = new ReplicaQuery.OnPartition(id.topicId(), id.partition(), query);
        return locations
                .leader(group)
                .map(leader -> LeaderReply.<Outcome<T>>unlessReplaced(
                        peers.query(ids.data(group), leader, request)
                                .handle((answer, failure) -> failure == null
                                        ? ProposalReply.read(answer).map(read)
                                        : this.<T>unanswered(id, leader, failure.getMessage())),
                        leader.id(),
                        () -> locations.of(group).leader(),
                        unanswered(id, leader, "it has lost its leadership"),
                        peers.time()))
                .orElseGet(() -> refused(
                        Reason.NOT_READY,
                        "no leader of partition " + metadata.get().nameOf(id) + " is known; try again"));
    }

    private <T> Outcome<T> unanswered(PartitionId id, RaftMember leader, @Nullable String reason) {
        return Outcome.reject(
                Reason.NOT_READY,
                "node " + leader.id() + ", which leads partition "
                        + metadata.get().nameOf(id) + ", did not answer: " + reason);
    }

    /**
     * Reads from the leader of a partition's data group, with further requests for a large batch. Fails as
     * {@link #query}.
     */
    CompletableFuture<Outcome<ReadResult>> read(PartitionId id, int group, ReadRequest request) {
        return query(id, group, PartitionQuery.Read.of(request), PartitionQueryHandler::readResult)
                .thenCompose(outcome -> {
                    try {
                        if (outcome instanceof Outcome.Done<ReadResult>(var result)
                                && result.records() instanceof HeapRecordSlice(var start)) {
                            var large = LargeBatch.startedBy(start);
                            if (large.isPresent()) {
                                return rest(id, group, request.offset(), large.get())
                                        .thenApply(whole -> whole.map(batch -> new ReadResult(
                                                new HeapRecordSlice(batch),
                                                result.startOffset(),
                                                result.highWatermark(),
                                                result.lastStableOffset(),
                                                result.aborted(),
                                                result.expirations())));
                            }
                        }
                        return CompletableFuture.completedFuture(outcome);
                    } catch (IOException e) {
                        return notRead(e);
                    }
                });
    }

    private CompletableFuture<Outcome<ByteBuffer>> rest(PartitionId id, int group, long offset, LargeBatch large) {
        return query(id, group, new PartitionQuery.ReadPart(offset, large.position()), part -> part)
                .thenCompose(outcome -> {
                    if (!(outcome instanceof Outcome.Done<byte[]>(var part))) {
                        return CompletableFuture.completedFuture(outcome.map(ByteBuffer::wrap));
                    }
                    try {
                        return large.add(part)
                                .map(batch -> CompletableFuture.completedFuture(Outcome.done(batch)))
                                .orElseGet(() -> rest(id, group, offset, large));
                    } catch (IOException e) {
                        return notRead(e);
                    }
                });
    }

    private static <T> CompletableFuture<Outcome<T>> notRead(IOException failure) {
        return refused(Reason.NOT_READY, failure.getMessage() + "; try again");
    }
}
