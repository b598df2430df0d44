package io.takhin.daemon.storage.log;

import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.replica.OffsetRange;
import io.takhin.daemon.port.log.ActiveProducer;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.OffsetAt;
import io.takhin.daemon.port.log.OffsetQuery;
import io.takhin.daemon.port.log.ReadRequest;
import io.takhin.daemon.port.log.ReadResult;
import io.takhin.daemon.storage.segment.BatchBytes;
import io.takhin.daemon.storage.segment.EndedTransaction;
import io.takhin.daemon.storage.segment.Segment;
import io.takhin.daemon.storage.segment.SegmentException;
import io.takhin.daemon.storage.segment.SegmentReader;
import io.takhin.daemon.storage.segment.Transactions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/**
 * What the readers of a log see at one moment. Everything that it returns is verified against the manifest; otherwise
 * it throws a {@link SegmentException}. Immutable.
 *
 * @param stableOffset the last stable offset
 */
public record LogView(LogFiles files, Manifest manifest, long highWatermark, long stableOffset) {

    /** A view of all records of a manifest. */
    static LogView of(LogFiles files, Manifest manifest) {
        return new LogView(files, manifest, manifest.endOffset(), manifest.stableOffset());
    }

    /** A view of another manifest, without making further records visible. */
    LogView with(Manifest next) {
        return highWatermark >= next.endOffset()
                ? of(files, next)
                : new LogView(
                        files,
                        next,
                        Math.max(highWatermark, next.startOffset()),
                        Math.max(stableOffset, next.startOffset()));
    }

    /** The result of a read that needs no file; empty if the read needs a file. */
    public Optional<Outcome<ReadResult>> readWithoutFiles(ReadRequest request) {
        return Summaries.read(new OffsetRange(manifest.startOffset(), highWatermark), stableOffset, request);
    }

    /** Reads from one segment. The result ends before a damaged batch, unless that is the first one. */
    public Outcome<ReadResult> read(ReadRequest request) throws IOException {
        var known = readWithoutFiles(request);
        return known.isPresent() ? known.get() : result(verify(request));
    }

    /** Verifies the batches of a read that needs a file. */
    VerifiedRange verify(ReadRequest request) throws IOException {
        try (var reader = files.reader(manifest.segments().get(manifest.indexOf(request.offset())))) {
            var range = new Range(reader, request, end(request.isolation()));
            try {
                var _ = reader.forEach(request.offset(), range);
            } catch (SegmentException e) {
                if (range.bytes == 0 || e.isOfIndex()) {
                    throw e;
                }
            }
            var aborted = request.isolation() == Isolation.READ_COMMITTED && range.bytes > 0
                    ? aborted(request.offset(), range.endOffset)
                    : List.<EndedTransaction>of();
            return new VerifiedRange(
                    range.bytes == 0 ? EmptySlice.INSTANCE : reader.slice(range.position, range.bytes),
                    range.endOffset,
                    range.bytes >= request.bytesMax(),
                    aborted.stream()
                            .map(each -> new ReadResult.AbortedTxn(each.producerId(), each.firstOffset()))
                            .toList());
        }
    }

    /** The result of a read of these batches. */
    Outcome<ReadResult> result(VerifiedRange range) {
        return Outcome.done(new ReadResult(
                range.records(),
                manifest.startOffset(),
                highWatermark,
                stableOffset,
                range.aborted(),
                manifest.expirations(),
                range.records().sizeBytes() > 0
                        && range.endOffset() <= manifest.segments().getLast().baseOffset()));
    }

    /** Collects the batches of a read. */
    private static final class Range implements SegmentReader.Visitor {

        private final SegmentReader reader;
        private final ReadRequest request;
        private final long visibleEnd;
        private long position;
        private int bytes;
        private long endOffset;

        Range(SegmentReader reader, ReadRequest request, long visibleEnd) {
            this.reader = reader;
            this.request = request;
            this.visibleEnd = visibleEnd;
        }

        @Override
        public boolean visit(SegmentReader.Batch batch) throws IOException {
            if (batch.endOffset() > visibleEnd) {
                return false;
            }
            if (batch.sizeBytes() > request.bytesMax() - bytes && (bytes > 0 || !request.atLeastOneBatch())) {
                // As in Kafka, the start of this batch fills the response, so that it reaches fetch.min.bytes.
                bytes = bytes > 0 && reader.reaches(batch, position + request.bytesMax()) ? request.bytesMax() : bytes;
                return false;
            }
            reader.verify(batch);
            position = bytes == 0 ? batch.position() : position;
            bytes += batch.sizeBytes();
            endOffset = batch.endOffset();
            return bytes < request.bytesMax();
        }
    }

    /** The aborted transactions that overlap the offsets from {@code offset} to before {@code endOffset}. */
    public List<EndedTransaction> aborted(long offset, long endOffset) throws IOException {
        var aborted = new ArrayList<EndedTransaction>();
        boolean more = true;
        for (int n = manifest.indexOf(offset); more && n < manifest.segments().size(); n++) {
            try (var reader = files.reader(manifest.segments().get(n))) {
                more = reader.transactions(offset, endOffset, transaction -> {
                    if (transaction.aborted()) {
                        aborted.add(transaction);
                    }
                });
            }
        }
        return aborted;
    }

    /**
     * The log without the batches that end after an offset.
     *
     * @param endsInGap whether the offset is after the end of that log, but not within a batch
     */
    record Cut(Manifest manifest, boolean endsInGap) {}

    /** Cuts the log at an offset between its start and end offsets. */
    Cut cut(long offset) throws IOException {
        var segment = manifest.segments().get(manifest.indexOf(offset));
        if (offset <= segment.baseOffset()) {
            return new Cut(manifest.endingWith(Segment.empty(segment.name(), Transactions.NONE, 0)), false);
        }
        try (var reader = files.reader(segment)) {
            var batch = reader.batchAt(offset);
            return new Cut(
                    manifest.endingWith(reader.upTo(batch)),
                    batch.before().endOffset() < offset && offset <= batch.baseOffset());
        }
    }

    /** Finds an offset, as Kafka's ListOffsets does (KIP-79, KIP-734). */
    public OffsetAt offsetAt(OffsetQuery query) throws IOException {
        return switch (query) {
            case OffsetQuery.Earliest _ -> withEpoch(manifest.startOffset());
            case OffsetQuery.Latest(var isolation) -> withEpoch(end(isolation));
            // A record without a timestamp has -1, and never matches.
            case OffsetQuery.AtTime(var timestampMs, var isolation) ->
                visible(first(Math.max(0, timestampMs)), isolation);
            case OffsetQuery.MaxTimestamp(var isolation) -> visible(first(largestTimestampMs()), isolation);
            case OffsetQuery.EndOfEpoch(var epoch) -> manifest.epochs().endOf(epoch, highWatermark);
        };
    }

    /** The offset up to which a reader sees records. */
    long end(Isolation isolation) {
        return isolation == Isolation.READ_COMMITTED ? stableOffset : highWatermark;
    }

    private OffsetAt visible(OffsetAt found, Isolation isolation) {
        return found.offset() < end(isolation) ? found : OffsetAt.NONE;
    }

    private OffsetAt withEpoch(long offset) {
        return new OffsetAt(offset, -1, manifest.epochs().at(offset));
    }

    /** The largest timestamp from the start offset on; 0 if there is none. */
    private long largestTimestampMs() throws IOException {
        var largest = new AtomicLong();
        for (var segment : manifest.segments().reversed()) {
            long ofSegment = segment.content().timestampMsMax();
            if (ofSegment <= largest.get()) {
                continue;
            }
            if (segment.baseOffset() >= manifest.startOffset()
                    || first(ofSegment).offset() >= 0) {
                largest.set(ofSegment);
            } else {
                // The segment's newest record has been trimmed.
                search(segment, largest::get, record -> {
                    largest.set(record.timestampMs());
                    return true;
                });
            }
        }
        return largest.get();
    }

    /** The first record with this timestamp or a later one. */
    private OffsetAt first(long timestampMs) throws IOException {
        var found = new ArrayList<OffsetAt>(1);
        for (var segment : manifest.segments()) {
            if (found.isEmpty() && segment.content().timestampMsMax() >= timestampMs) {
                search(segment, () -> timestampMs, record -> !found.add(record));
            }
        }
        return found.isEmpty() ? OffsetAt.NONE : found.getFirst();
    }

    /**
     * Passes the records with a timestamp of at least {@code timestampMsMin} to a visitor, until the visitor returns
     * false.
     */
    private void search(Segment segment, LongSupplier timestampMsMin, Predicate<OffsetAt> visitor) throws IOException {
        try (var reader = files.reader(segment)) {
            long from = Math.max(manifest.startOffset(), reader.offsetBefore(timestampMsMin.getAsLong()));
            var _ = reader.forEach(
                    from,
                    batch -> batch.header().getLong(BatchFormat.MAX_TIMESTAMP) < timestampMsMin.getAsLong()
                            || search(BatchBytes.parse(reader.load(batch)), timestampMsMin, visitor));
        }
    }

    private boolean search(MutableRecordBatch batch, LongSupplier timestampMsMin, Predicate<OffsetAt> visitor) {
        // Keys and values are skipped, because a compressed batch may not fit the heap.
        try (var records = batch.skipKeyValueIterator(BufferSupplier.NO_CACHING)) {
            while (records.hasNext()) {
                var record = records.next();
                if (record.timestamp() >= timestampMsMin.getAsLong()
                        && record.offset() >= manifest.startOffset()
                        && !visitor.test(
                                new OffsetAt(record.offset(), record.timestamp(), batch.partitionLeaderEpoch()))) {
                    return false;
                }
            }
        }
        return true;
    }

    /** The transactional producers. Their sequence numbers are known only to the data group. */
    public List<ActiveProducer> producers() {
        return manifest.transactions().byId().values().stream()
                .map(producer -> new ActiveProducer(
                        producer.id(),
                        producer.epoch(),
                        -1,
                        producer.timestampMs(),
                        producer.coordinatorEpoch(),
                        producer.isOpen() ? OptionalLong.of(producer.offset()) : OptionalLong.empty()))
                .toList();
    }
}
