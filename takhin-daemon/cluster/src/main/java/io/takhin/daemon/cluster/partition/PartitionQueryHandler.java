package io.takhin.daemon.cluster.partition;

import io.takhin.common.json.RecordJson;
import io.takhin.common.model.PartitionId;
import io.takhin.common.record.Expirations;
import io.takhin.daemon.cluster.apply.LargeBatch;
import io.takhin.daemon.cluster.apply.PartitionQuery;
import io.takhin.daemon.cluster.propose.ProposalReply;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.log.ActiveProducer;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.OffsetAt;
import io.takhin.daemon.port.log.PartitionStatus;
import io.takhin.daemon.port.log.ReadRequest;
import io.takhin.daemon.port.log.ReadResult;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Serves the {@link PartitionQuery} requests of nodes that have no replica of a partition, and parses the replies for
 * the sender.
 */
public record PartitionQueryHandler(PartitionRequests requests, PartitionViews views) {

    /** Maximum size of the batches in an answer, except for a single larger one. */
    private static final int READ_BYTES_MAX = 4 << 20;

    /** A reply that consists of one number. */
    private record Value(long value) {}

    /** The producers of a partition. */
    private record Producers(List<Producer> producers) {}

    /** An {@link ActiveProducer}; without an open transaction its start offset is null. */
    private record Producer(
            long id,
            int epoch,
            int lastSequence,
            long lastTimestampMs,
            int coordinatorEpoch,
            @Nullable Long txnStartOffset) {}

    /** The part of a {@link PartitionStatus} that only nodes with a replica know. */
    private record Extent(long startOffset, long highWatermark, long lastStableOffset, long sizeBytes) {}

    /** Handles a request. The reply is an {@link Outcome} in the format of {@link ProposalReply}. */
    public CompletableFuture<byte[]> answer(PartitionId id, PartitionQuery query) {
        return outcome(id, query).thenApply(ProposalReply::toBytes);
    }

    private CompletableFuture<Outcome<byte[]>> outcome(PartitionId id, PartitionQuery query) {
        return switch (query) {
            case PartitionQuery.Read(var offset, var bytesMax, var atLeastOne, var committedOnly, var holds) ->
                requests.read(
                                id,
                                new ReadRequest(
                                        offset,
                                        Math.min(bytesMax, READ_BYTES_MAX),
                                        atLeastOne,
                                        committedOnly ? Isolation.READ_COMMITTED : Isolation.READ_UNCOMMITTED,
                                        holds))
                        .thenApply(outcome -> outcome.map(PartitionQueryHandler::bytes));
            case PartitionQuery.ReadPart(var offset, var position) ->
                requests.read(id, new ReadRequest(offset, 1, true, Isolation.READ_UNCOMMITTED))
                        .thenApply(outcome -> outcome.map(result -> part(result, position)));
            case PartitionQuery.OffsetAt(var offset) ->
                requests.offsetAt(id, offset).thenApply(outcome -> outcome.map(RecordJson::toBytes));
            case PartitionQuery.Producers _ ->
                requests.producers(id).thenApply(outcome -> outcome.map(PartitionQueryHandler::bytes));
            case PartitionQuery.Trim(var before, var dryRun, var timeoutMs) ->
                requests.trim(id, before, new ChangeOptions(dryRun, Duration.ofMillis(timeoutMs)))
                        .thenApply(outcome -> outcome.map(start -> RecordJson.toBytes(new Value(start))));
            case PartitionQuery.Status _ ->
                CompletableFuture.completedFuture(views.status(id)
                        .map(status -> RecordJson.toBytes(new Extent(
                                status.startOffset(),
                                status.highWatermark(),
                                status.lastStableOffset(),
                                status.sizeBytes()))));
        };
    }

    private static byte[] bytes(List<ActiveProducer> producers) {
        return RecordJson.toBytes(new Producers(producers.stream()
                .map(known -> new Producer(
                        known.producerId(),
                        known.epoch(),
                        known.lastSequence(),
                        known.lastTimestampMs(),
                        known.coordinatorEpoch(),
                        known.txnStartOffset().isPresent()
                                ? known.txnStartOffset().getAsLong()
                                : null))
                .toList()));
    }

    /**
     * i64 start offset, high watermark, last stable offset, end offset and hash of the expirations | i32 aborted
     * transactions | i64 producer id and first offset of each | batches.
     */
    private static byte[] bytes(ReadResult result) {
        try {
            var records = LargeBatch.start(result.records());
            var bytes = ByteBuffer.allocate(5 * Long.BYTES
                            + Integer.BYTES
                            + result.aborted().size() * 2 * Long.BYTES
                            + records.remaining())
                    .putLong(result.startOffset())
                    .putLong(result.highWatermark())
                    .putLong(result.lastStableOffset())
                    .putLong(result.expirations().endOffset())
                    .putLong(result.expirations().hash())
                    .putInt(result.aborted().size());
            result.aborted()
                    .forEach(aborted -> bytes.putLong(aborted.producerId()).putLong(aborted.firstOffset()));
            return bytes.put(records).array();
        } catch (IOException e) {
            throw new CompletionException(e);
        }
    }

    /** Reads the answer to {@link PartitionQuery.Read}. */
    static ReadResult readResult(byte[] answer) {
        var bytes = ByteBuffer.wrap(answer);
        long startOffset = bytes.getLong();
        long highWatermark = bytes.getLong();
        long lastStableOffset = bytes.getLong();
        var expirations = new Expirations(bytes.getLong(), bytes.getLong());
        int count = bytes.getInt();
        var aborted = new ArrayList<ReadResult.AbortedTxn>();
        for (int i = 0; i < count; i++) {
            aborted.add(new ReadResult.AbortedTxn(bytes.getLong(), bytes.getLong()));
        }
        return new ReadResult(
                new HeapRecordSlice(bytes.slice()), startOffset, highWatermark, lastStableOffset, aborted, expirations);
    }

    /** Reads the answer to {@link PartitionQuery.OffsetAt}. */
    static OffsetAt offsetAt(byte[] answer) {
        return RecordJson.read(answer, OffsetAt.class, RecordJson.Unknown.IGNORE);
    }

    /** Reads the answer to {@link PartitionQuery.Producers}. */
    static List<ActiveProducer> producers(byte[] answer) {
        return RecordJson.read(answer, Producers.class, RecordJson.Unknown.IGNORE).producers.stream()
                .map(known -> new ActiveProducer(
                        known.id,
                        known.epoch,
                        known.lastSequence,
                        known.lastTimestampMs,
                        known.coordinatorEpoch,
                        known.txnStartOffset == null ? OptionalLong.empty() : OptionalLong.of(known.txnStartOffset)))
                .toList();
    }

    /** Reads the answer to {@link PartitionQuery.Trim}. */
    static long startOffset(byte[] answer) {
        return RecordJson.read(answer, Value.class, RecordJson.Unknown.IGNORE).value;
    }

    /** Reads the answer to {@link PartitionQuery.Status}, without leader and replicas. */
    static PartitionStatus status(byte[] answer) {
        var extent = RecordJson.read(answer, Extent.class, RecordJson.Unknown.IGNORE);
        return new PartitionStatus(
                OptionalInt.empty(),
                -1,
                List.of(),
                List.of(),
                extent.startOffset,
                extent.highWatermark,
                extent.lastStableOffset,
                extent.sizeBytes);
    }

    private static byte[] part(ReadResult result, int position) {
        try {
            return LargeBatch.part(result.records(), position);
        } catch (IOException e) {
            throw new CompletionException(e);
        }
    }
}
