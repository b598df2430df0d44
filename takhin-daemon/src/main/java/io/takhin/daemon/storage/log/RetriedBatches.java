package io.takhin.daemon.storage.log;

import io.takhin.daemon.core.replica.Appended;
import io.takhin.daemon.storage.verify.CorruptLogException;
import io.takhin.daemon.storage.verify.LogVerifier;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.server.storage.log.FetchIsolation;
import org.apache.kafka.storage.internals.log.BatchMetadata;
import org.apache.kafka.storage.internals.log.ProducerStateEntry;
import org.apache.kafka.storage.internals.log.UnifiedLog;

/**
 * Finds retried batches of idempotent producers in the log. Kafka remembers only the last five batches of a producer,
 * and only one after a restart. Only the appending thread may call.
 */
record RetriedBatches(UnifiedLog log, LogVerifier verifier) {

    /** Maximum number of bytes to search for one batch, backwards from the last position where it can be. */
    private static final int BYTES_MAX = 16 << 20;

    private static final int READ_BYTES = 1 << 20;

    /** The offsets of the batches of a request; empty unless all of them are in the log. */
    Optional<Appended> find(ByteBuffer batches) throws IOException {
        var combined = Optional.<Appended>empty();
        for (var batch : MemoryRecords.readableRecords(batches).batches()) {
            var found = find(batch);
            if (found.isEmpty()) {
                return found;
            }
            var last = found.get();
            long base = combined.map(Appended::baseOffset).orElse(last.baseOffset());
            combined = Optional.of(
                    new Appended(base, last.endOffsetExclusive(), last.appendTimeMs(), last.startOffset(), true));
        }
        return combined;
    }

    private Optional<Appended> find(RecordBatch batch) throws IOException {
        var producer = log.producerStateManager()
                .lastEntry(batch.producerId())
                .filter(known -> known.producerEpoch() == batch.producerEpoch());
        if (batch.isControlBatch() || producer.isEmpty()) {
            return Optional.empty();
        }
        long until = latestEnd(producer.get(), batch.lastSequence());
        long records = Math.max(1, batch.lastOffset() - batch.baseOffset() + 1);
        var search = new Search(batch);
        try {
            while (until > log.logStartOffset() && search.bytesLeft > 0) {
                long from = Math.max(log.logStartOffset(), until - records);
                var found = search.between(from, until);
                if (found.isPresent()) {
                    return found;
                }
                until = from;
                records *= 4;
            }
            return Optional.empty();
        } catch (CorruptLogException | OffsetOutOfRangeException e) {
            // Damaged or deleted records prove nothing. Consumers that read them get the error.
            return Optional.empty();
        }
    }

    /**
     * The highest possible end offset of a batch, given that each later record of the producer takes an offset; -1 if
     * the batch can't be in the log.
     */
    private static long latestEnd(ProducerStateEntry producer, int lastSequence) {
        return producer.batchMetadata().stream()
                .reduce((_, newest) -> newest)
                .map(newest -> latestEnd(newest, lastSequence))
                .orElse(-1L);
    }

    private static long latestEnd(BatchMetadata newest, int lastSequence) {
        int later = (newest.lastSeq() - lastSequence) & Integer.MAX_VALUE;
        return newest.lastOffset() + 1 - later;
    }

    /** Searches ranges of the log for one batch. */
    private final class Search {

        private final RecordBatch wanted;
        private long bytesLeft = BYTES_MAX;

        Search(RecordBatch wanted) {
            this.wanted = wanted;
        }

        Optional<Appended> between(long from, long until) throws IOException {
            long next = from;
            while (next < until && bytesLeft > 0) {
                verifier.check(next, -1, READ_BYTES);
                long before = next;
                for (var batch : log.read(next, READ_BYTES, FetchIsolation.LOG_END, true)
                        .records
                        .batches()) {
                    if (same(batch)) {
                        return Optional.of(appended(batch));
                    }
                    bytesLeft -= batch.sizeInBytes();
                    next = batch.nextOffset();
                    if (next >= until || bytesLeft <= 0) {
                        break;
                    }
                }
                if (next == before) {
                    break;
                }
            }
            return Optional.empty();
        }

        private boolean same(RecordBatch batch) {
            return batch.producerId() == wanted.producerId()
                    && batch.producerEpoch() == wanted.producerEpoch()
                    && batch.baseSequence() == wanted.baseSequence()
                    && batch.lastSequence() == wanted.lastSequence();
        }

        private Appended appended(RecordBatch batch) {
            return new Appended(
                    batch.baseOffset(),
                    batch.nextOffset(),
                    batch.timestampType() == TimestampType.LOG_APPEND_TIME ? batch.maxTimestamp() : -1,
                    log.logStartOffset(),
                    true);
        }
    }
}
