package io.takhin.daemon.cluster.verify;

import io.takhin.common.json.RecordJson;
import io.takhin.common.model.PartitionId;
import io.takhin.common.record.BatchBuffers;
import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.cluster.apply.ReplicaQuery;
import io.takhin.daemon.cluster.group.DataGroupMember;
import io.takhin.daemon.cluster.group.RaftGroupMember;
import io.takhin.daemon.cluster.group.RaftGroups;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.replica.BatchHeader;
import io.takhin.daemon.core.replica.PartitionState;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.ReadRequest;
import io.takhin.daemon.port.log.ReadResult;
import io.takhin.daemon.port.log.ReplicaLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/** Hashes the content of this node's replicas for comparison with others. */
public final class ReplicaHashes {

    private static final int CHUNK_BYTES = 1 << 20;
    private static final long APPLY_WAIT_S = 10;
    private static final int HASH_BYTES = 16;

    /** Replaces the hash of a compacted partition, because each replica is compacted at different times. */
    static final String COMPACTED = "compacted";

    /** Less than the timeout of a message between nodes. */
    private static final Duration HASH_WAIT = Duration.ofSeconds(3);

    private final RaftGroups groups;
    private final PolledTasks<Hashes> tasks = new PolledTasks<>(HASH_WAIT, System::nanoTime);

    /**
     * The state that a leader has applied.
     *
     * @param index the index of the last applied entry
     * @param extents the offset ranges of its partitions, empty for the metadata
     */
    public record Applied(long index, List<ReplicaQuery.Extent> extents) {}

    /**
     * The content of a replica.
     *
     * @param index the last applied entry when it was read; for partitions, at least the requested index
     * @param hashes one hash per range, or a single one of the metadata
     * @param bytes the number of bytes read
     */
    public record Hashes(long index, List<String> hashes, long bytes) {}

    /** Hashes the replicas of a node. */
    public ReplicaHashes(RaftGroups groups) {
        this.groups = groups;
    }

    /** The state that this node has applied in a group. */
    public Applied applied(RaftGroupMember<?> group) {
        if (!(group instanceof DataGroupMember data)) {
            return new Applied(groups.metadata().machine().newest().index(), List.of());
        }
        var extents = new ArrayList<ReplicaQuery.Extent>();
        var image = data.machine().image();
        // Another data group writes the log of a released partition, so this group's index says nothing about its end.
        image.partitions()
                .filter(partition -> !image.partition(partition).released())
                .forEach(partition ->
                        extent(partition, image.partition(partition)).ifPresent(extents::add));
        // Read after the end offsets, so that a replica that has applied this index has all of the records.
        long index = group.states().lastApplied();
        return new Applied(index, extents);
    }

    /** An offline replica has a range too, so that the comparison reports it. */
    private Optional<ReplicaQuery.Extent> extent(PartitionId id, PartitionState state) {
        var replicas = groups.replicas();
        return replicas.online(id)
                .map(log -> new ReplicaQuery.Extent(id.topicId(), id.partition(), log.startOffset(), log.endOffset()))
                .or(() -> replicas.offline()
                        .problem(id)
                        .map(_ -> new ReplicaQuery.Extent(
                                id.topicId(), id.partition(), state.startOffset(), state.endOffset())));
    }

    /**
     * The hashes of these ranges, once an index is applied on this node.
     *
     * @throws IOException also if reading them takes long; it continues, and the same query then gets the result
     */
    public Hashes hash(RaftGroupMember<?> group, ReplicaQuery.Hash query) throws IOException {
        var states = group.states();
        try {
            states.appliedIndex().reached(query.index()).get(APPLY_WAIT_S, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("entry " + query.index() + " is not applied on this node yet", e);
        }
        if (!(group instanceof DataGroupMember)) {
            var newest = groups.metadata().machine().newest();
            var bytes = RecordJson.toBytes(new Events(
                    newest.image().asEvents().stream().map(String::valueOf).toList()));
            var digest = sha256();
            digest.update(bytes);
            return new Hashes(newest.index(), List.of(text(digest)), bytes.length);
        }
        return tasks.poll(List.of(group.id(), query), abandoned -> hashRecords(query, abandoned));
    }

    private Hashes hashRecords(ReplicaQuery.Hash query, BooleanSupplier abandoned) throws IOException {
        var hashes = new ArrayList<String>();
        long bytes = 0;
        for (var extent : query.extents()) {
            if (log(extent).isCompacted()) {
                hashes.add(COMPACTED);
            } else {
                var digest = sha256();
                bytes += hash(extent, digest, abandoned);
                hashes.add(text(digest));
            }
        }
        return new Hashes(query.index(), hashes, bytes);
    }

    private record Events(List<String> events) {}

    private ReplicaLog log(ReplicaQuery.Extent extent) throws IOException {
        var partition = new PartitionId(extent.id(), extent.partition());
        return groups.replicas()
                .online(partition)
                .orElseThrow(() -> new IOException("the replica of partition " + partition + " is offline"));
    }

    private long hash(ReplicaQuery.Extent extent, MessageDigest digest, BooleanSupplier abandoned) throws IOException {
        var log = log(extent);
        long bytes = 0;
        for (long offset = extent.startOffset(); offset < extent.endOffset(); ) {
            if (abandoned.getAsBoolean()) {
                throw new IOException("the comparison was abandoned");
            }
            var chunk = read(log.read(new ReadRequest(offset, CHUNK_BYTES, true, Isolation.READ_UNCOMMITTED)));
            long next = offset;
            for (var header : BatchHeader.readAll(chunk.duplicate())) {
                if (chunk.getLong(header.position()) < extent.endOffset()) {
                    // A salvage marks the end of a gap with a batch without records.
                    if (chunk.getInt(header.position() + BatchFormat.COUNT) > 0) {
                        digest.update(chunk.slice(header.position(), header.sizeBytes()));
                    }
                    bytes += header.sizeBytes();
                    next = chunk.getLong(header.position()) + header.lastOffsetDelta() + 1;
                }
            }
            if (next <= offset) {
                throw new IOException("no records at offset " + offset + " of partition " + extent.partition());
            }
            offset = next;
        }
        return bytes;
    }

    private static ByteBuffer read(Outcome<ReadResult> outcome) throws IOException {
        return switch (outcome) {
            case Outcome.Done<ReadResult>(var result) -> {
                var records = BatchBuffers.allocate(result.records().sizeBytes());
                result.records().read(records, 0);
                records.flip();
                yield records.limit(BatchHeader.endOfWhole(records));
            }
            case Outcome.Rejected<ReadResult>(var rejection) -> throw new IOException(rejection.message());
            case Outcome.Unknown<ReadResult>(var message) -> throw new IOException(message);
        };
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    private static String text(MessageDigest digest) {
        return HexFormat.of().formatHex(digest.digest(), 0, HASH_BYTES);
    }
}
