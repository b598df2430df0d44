package io.takhin.daemon.cluster.apply;

import io.takhin.common.file.Checksums;
import io.takhin.common.json.RecordJson;
import io.takhin.common.model.PartitionId;
import io.takhin.common.record.BatchFormat;
import io.takhin.common.record.Expirations;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.replica.BatchHeader;
import io.takhin.daemon.core.replica.LogOwner;
import io.takhin.daemon.core.replica.PartitionState;
import io.takhin.daemon.port.log.CopiedBatches;
import io.takhin.daemon.port.log.CopySourceException;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.MissedDeletionsException;
import io.takhin.daemon.port.log.ReadRequest;
import io.takhin.daemon.port.log.ReadResult;
import io.takhin.daemon.port.log.RecordSlice;
import io.takhin.daemon.port.log.ReplicaLog;
import io.takhin.daemon.port.log.ReplicaStore;
import io.takhin.raft.apply.RaftGroupMachine;
import java.io.IOException;
import java.lang.ref.SoftReference;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;

/**
 * Copies the records that this node's log of one partition lacks from another replica, up to the end offset that a
 * snapshot records for the partition. It is used to install the leader's snapshot, and to recover an offline replica.
 * That replica is the <em>source</em>: the leader in the first case, and any other member in the second.
 *
 * <p>Logs of one history never disagree about an offset, and a source refuses requests for another history, so there is
 * nothing to compare. But each chunk has the source's {@link Expirations}, and the local log may refuse it.
 * {@link #run} first empties a log that ends before the first offset still needed. It then requests chunks of whole
 * batches from the local end offset on, verifies the checksum of each chunk, and appends the batches that start before
 * the snapshot's end. A batch that is too large for one message is fetched in parts, which the chunk's checksum does
 * not cover. Finally it trims the log to the snapshot's start offset.
 *
 * <p>The local end offset is the only progress that is kept, so an interrupted copy resumes where it stopped. On return
 * the log ends exactly at the snapshot's end offset, because the Raft log continues from there. That holds even if the
 * source has compacted the last records, or had deleted them before the copy began. If it deletes them during the copy,
 * {@link #run} throws, and the caller's retry starts after them. Nothing is synced here; the caller's next snapshot
 * does that.
 *
 * <p>An {@link UnreachableException} means that a request to the source failed, which includes an error reply, and the
 * caller may retry later. Any other failure concerns only this partition. {@link Responder} is the source's side of the
 * protocol. {@link #validRecords} reads what a damaged replica still has, for a salvage.
 *
 * @param history the {@code Generation.history} of the local log
 */
record CatchUp(RaftGroupMachine.Source source, PartitionId partition, int history) {

    /** The log that is copied to, which must be {@link LogOwner.State#COPYING}. */
    @FunctionalInterface
    interface Target {
        /**
         * Runs a step on the log. Returns false instead if the log has failed or changed its owner, which ends the
         * copy.
         */
        boolean write(Replicas.Work work) throws IOException;
    }

    /** Maximum size of one request's records. */
    private static final int CHUNK_BYTES = LargeBatch.PART_BYTES;

    private static final int CRC_BYTES = 4;

    /** Start offset reported for a partition that the source has dropped since the snapshot. */
    private static final long DROPPED = -1;
    /** Start offset reported for a partition whose replica on the source is offline, damaged or of another history. */
    private static final long OFFLINE = -2;
    /**
     * Start offset reported for a partition that the source no longer has, because it moved to another data group or
     * node.
     */
    private static final long MOVED = -3;

    /** A request to the source has failed, either without a reply or with an error. The local log has no problem. */
    static final class UnreachableException extends CopySourceException {

        private static final long serialVersionUID = 1;

        UnreachableException(IOException cause) {
            super(cause);
        }
    }

    /** Whether the source answers, whatever the condition of its replica. */
    boolean isReachable() {
        try {
            var _ = sourceStart();
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Fails if the source does not have the partition, for example because it has not opened the topic yet. */
    void requirePresent() throws IOException {
        long start = sourceStart();
        if (start < 0) {
            throw new CopySourceException(
                    start == OFFLINE
                            ? "the peer's replica of partition " + partition + " is offline"
                            : "the peer has no replica of partition " + partition);
        }
    }

    /**
     * Reads all records that {@link #run} would copy into an empty log, so that the source verifies them. It may not
     * know of its own damage yet, and the local log may have the only valid copy.
     */
    void requireReadable(PartitionState snapshotState) throws IOException {
        for (long offset = firstOffset(snapshotState); offset < snapshotState.endOffset(); ) {
            var end = endOf(records(offset).bytes());
            if (end.isEmpty()) {
                throw new CopySourceException(
                        "the peer has no records of partition " + partition + " at offset " + offset);
            }
            offset = end.get();
        }
    }

    /** The offset after whole batches; empty if there are none. */
    private static Optional<Long> endOf(ByteBuffer batches) {
        return batches.hasRemaining()
                ? Optional.of(BatchFormat.endOffsetAt(
                        batches, BatchHeader.readAll(batches).getLast().position()))
                : Optional.empty();
    }

    /**
     * Replaces all records of a log with those of the source. Fails first if the source can't read all of its records.
     */
    void replace(ReplicaLog log, PartitionState snapshotState) throws IOException {
        requireReadable(snapshotState);
        log.restartCopy(firstOffset(snapshotState));
        run(log, snapshotState);
    }

    /** Like {@link #run(Target, PartitionState)}, for a log that is offline, so that nothing else uses it. */
    void run(ReplicaLog log, PartitionState snapshotState) throws IOException {
        run(
                work -> {
                    work.on(log);
                    return true;
                },
                snapshotState);
    }

    /**
     * Copies the records that a log lacks, up to the end offset that a snapshot has for the partition. Blocks until it
     * is done. After a failure the log keeps what was copied, and another call resumes there.
     *
     * @throws UnreachableException if a request to the source fails
     * @throws MissedDeletionsException if the caller has to {@link #replace} the records
     */
    void run(Target target, PartitionState snapshotState) throws IOException {
        long from = firstOffset(snapshotState);
        var end = new AtomicLong();
        boolean isOwner = target.write(log -> {
            if (log.endOffset() < from) {
                log.restartCopy(from);
            }
            // The copy may need the space.
            log.trimTo(snapshotState.startOffset());
            end.set(log.endOffset());
        });
        var requested = Optional.<Request>empty();
        while (isOwner && end.get() < snapshotState.endOffset()) {
            var copied =
                    records(requested.filter(next -> next.from == end.get()).orElseGet(() -> request(end.get())));
            // The source reads and sends the next chunk while this node writes this one.
            requested = endOf(copied.bytes())
                    .filter(next -> next < snapshotState.endOffset())
                    .map(this::request);
            isOwner = target.write(log -> {
                append(log, copied, snapshotState.endOffset());
                log.trimTo(snapshotState.startOffset());
                end.set(log.endOffset());
            });
        }
    }

    /**
     * The first offset to copy. Records that the source has deleted since the snapshot are not needed; later ones come
     * through the Raft log.
     */
    long firstOffset(PartitionState snapshotState) throws IOException {
        long sourceStart = sourceStart();
        if (sourceStart == OFFLINE) {
            throw new CopySourceException("the replica of partition " + partition + " to copy from is offline itself");
        }
        if (sourceStart == MOVED) {
            throw new CopySourceException("the replica of partition " + partition
                    + " to copy from has moved to another node or" + " data group");
        }
        // DROPPED means that the topic has been deleted. Its records are not needed, and only the end offset matters
        // until the entry that drops the topic is applied here as well.
        return sourceStart == DROPPED
                ? snapshotState.endOffset()
                : Math.min(Math.max(sourceStart, snapshotState.startOffset()), snapshotState.endOffset());
    }

    private long sourceStart() throws IOException {
        return ByteBuffer.wrap(query(new ReplicaQuery.StartOffset(partition.topicId(), partition.partition(), history)))
                .getLong();
    }

    private void append(ReplicaLog log, CopiedBatches copied, long endOffset) throws IOException {
        long from = log.endOffset();
        var chunk = copied.bytes();
        int start = chunk.position();
        int limit = start;
        if (chunk.hasRemaining() && chunk.getLong(start) < from && log.startOffset() == from) {
            // The log starts in the middle of a batch, after a trim. Only whole batches can be stored, so it restarts
            // at that batch.
            log.restartCopy(chunk.getLong(start));
        }
        for (var header : BatchHeader.readAll(chunk)) {
            if (chunk.getLong(header.position()) < endOffset) {
                limit = header.position() + header.sizeBytes();
            }
        }
        log.appendCopied(new CopiedBatches(chunk.duplicate().limit(limit), copied.expirations()));
        if (limit == start && chunk.hasRemaining()) {
            // Compaction on the source has removed all remaining records before the snapshot's end.
            log.skipTo(endOffset);
        }
        if (log.endOffset() <= from) {
            throw new CopySourceException("the peer has no records of partition " + partition + " at offset " + from);
        }
    }

    /** Fetches whole batches from an offset on, and verifies the checksum of the chunk. */
    CopiedBatches records(long from) throws IOException {
        return records(request(from));
    }

    /** A request for the batches from an offset on, which has been sent. */
    private record Request(long from, RaftGroupMachine.Source.Reply reply) {}

    private Request request(long from) {
        return new Request(
                from,
                start(new ReplicaQuery.Records(
                        partition.topicId(), partition.partition(), history, from, CHUNK_BYTES)));
    }

    private CopiedBatches records(Request request) throws IOException {
        return completed(
                chunk(await(request.reply), request.from),
                position ->
                        new ReplicaQuery.BatchPart(partition.topicId(), partition.partition(), request.from, position));
    }

    /** The valid batches of a replica that may be damaged. */
    ReplicaStore.Batches validRecords() {
        return this::validChunk;
    }

    private CopiedBatches validChunk(long from) throws IOException {
        IntFunction<ReplicaQuery> request = position ->
                new ReplicaQuery.ValidRecords(partition.topicId(), partition.partition(), history, from, position);
        return completed(chunk(query(request.apply(0)), from), request);
    }

    private CopiedBatches chunk(byte[] reply, long from) throws IOException {
        var chunk = ByteBuffer.wrap(reply);
        int crc = chunk.getInt();
        if (crc != Checksums.crc32c(chunk)) {
            throw new CopySourceException(
                    "the copy of partition " + partition + " from offset " + from + " failed its checksum");
        }
        var expirations = new Expirations(chunk.getLong(), chunk.getLong());
        return new CopiedBatches(chunk.slice(), expirations);
    }

    /** Fetches the remaining parts, by their positions, if a chunk has only the start of a batch. */
    private CopiedBatches completed(CopiedBatches chunk, IntFunction<ReplicaQuery> part) throws IOException {
        var large = LargeBatch.startedBy(chunk.bytes());
        if (large.isEmpty()) {
            return chunk;
        }
        while (true) {
            var batch = large.get().add(query(part.apply(large.get().position())));
            if (batch.isPresent()) {
                return new CopiedBatches(batch.get(), chunk.expirations());
            }
        }
    }

    private byte[] query(ReplicaQuery query) throws IOException {
        return await(start(query));
    }

    private RaftGroupMachine.Source.Reply start(ReplicaQuery query) {
        return source.start(RecordJson.toBytes(query));
    }

    private static byte[] await(RaftGroupMachine.Source.Reply reply) throws IOException {
        try {
            return reply.await();
        } catch (IOException e) {
            throw new UnreachableException(e);
        }
    }

    /** Serves the requests of a {@link CatchUp} on the node that is copied from. */
    static final class Responder {

        private final Replicas replicas;

        /**
         * Caches the large batches that a salvage is fetching, keyed by the request for the first part, so that the
         * whole batch is not read again for each part.
         */
        private final Map<ReplicaQuery, SoftReference<CopiedBatches>> large = new ConcurrentHashMap<>();

        Responder(Replicas replicas) {
            this.replicas = replicas;
        }

        byte[] answer(ReplicaQuery query) throws IOException {
            if (query instanceof ReplicaQuery.StartOffset(var id, var number, var history)) {
                return ByteBuffer.allocate(Long.BYTES)
                        .putLong(
                                isOfOther(new PartitionId(id, number), history)
                                        ? OFFLINE
                                        : start(new PartitionId(id, number)))
                        .array();
            }
            if (query instanceof ReplicaQuery.Records(var id, var number, var history, var offset, var bytesMax)) {
                if (isOfOther(new PartitionId(id, number), history)) {
                    throw new IOException("the log on this node has another history");
                }
                return records(online(new PartitionId(id, number)), offset, Math.min(bytesMax, CHUNK_BYTES));
            }
            if (query instanceof ReplicaQuery.ValidRecords(var id, var number, var history, var offset, var position)) {
                return isOfOther(new PartitionId(id, number), history)
                        ? framed(ByteBuffer.allocate(0), Expirations.NONE)
                        : validRecords(new ReplicaQuery.ValidRecords(id, number, history, offset, 0), position);
            }
            if (query instanceof ReplicaQuery.BatchPart(var id, var number, var offset, var position)) {
                return LargeBatch.part(read(online(new PartitionId(id, number)), offset, 1), position);
            }
            throw new IOException("unsupported request: " + query);
        }

        private byte[] validRecords(ReplicaQuery.ValidRecords first, int position) throws IOException {
            var kept = position == 0 ? null : large.get(first);
            var found = kept == null ? null : kept.get();
            if (found == null) {
                var partition = new PartitionId(first.id(), first.partition());
                found = replicas.store().validBatches(partition, first.offset(), CHUNK_BYTES);
            }
            var part = LargeBatch.part(found.bytes(), position);
            if (position + part.remaining() < found.bytes().limit()) {
                large.put(first, new SoftReference<>(found));
            } else {
                large.remove(first);
            }
            return position == 0
                    ? framed(part, found.expirations())
                    : ByteBuffer.allocate(part.remaining()).put(part).array();
        }

        private static byte[] records(ReplicaLog log, long offset, int bytesMax) throws IOException {
            while (true) {
                var expirations = log.holdExpirations();
                var records = LargeBatch.start(read(log, offset, bytesMax));
                // The read is repeated if the expirations have changed: a compaction that was already running may have
                // replaced a segment.
                if (expirations.equals(log.holdExpirations())) {
                    return framed(records, expirations);
                }
            }
        }

        /**
         * Whether this node's log has another history. It may not have learned of a recovery yet, or the requester may
         * not.
         */
        private boolean isOfOther(PartitionId partition, int history) {
            return replicas.store()
                    .replica(partition)
                    .filter(log -> log.owner().history() != history)
                    .isPresent();
        }

        private ReplicaLog online(PartitionId partition) throws IOException {
            return replicas.online(partition)
                    .filter(log -> log.damage().isEmpty())
                    .orElseThrow(() -> new IOException(
                            "partition " + partition + " is offline, damaged or not open on this node"));
        }

        private long start(PartitionId partition) {
            return replicas.isOffline(partition) || replicas.damage(partition).isPresent()
                    ? OFFLINE
                    : replicas.online(partition)
                            .map(ReplicaLog::startOffset)
                            .orElseGet(() -> replicas.moves(partition) ? MOVED : DROPPED);
        }

        private static RecordSlice read(ReplicaLog log, long offset, int bytesMax) throws IOException {
            var read = log.read(new ReadRequest(offset, bytesMax, true, Isolation.READ_UNCOMMITTED));
            return switch (read) {
                case Outcome.Done<ReadResult>(var result) -> result.records();
                case Outcome.Rejected<ReadResult>(var rejection) -> throw new IOException(rejection.message());
                case Outcome.Unknown<ReadResult>(var message) -> throw new IOException(message);
            };
        }

        private static byte[] framed(ByteBuffer records, Expirations expirations) {
            var chunk = ByteBuffer.allocate(CRC_BYTES + 2 * Long.BYTES + records.remaining())
                    .putInt(0)
                    .putLong(expirations.endOffset())
                    .putLong(expirations.hash())
                    .put(records);
            return chunk.putInt(0, Checksums.crc32c(chunk.position(CRC_BYTES))).array();
        }
    }
}
