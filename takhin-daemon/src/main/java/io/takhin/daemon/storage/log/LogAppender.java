package io.takhin.daemon.storage.log;

import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.replica.AppendOrigin;
import io.takhin.daemon.core.replica.Appended;
import java.nio.ByteBuffer;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.server.common.RequestLocal;
import org.apache.kafka.server.common.TransactionVersion;
import org.apache.kafka.storage.internals.log.LogAppendInfo;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import org.apache.kafka.storage.internals.log.VerificationGuard;

/** Appends batches as a leader. Shared by all logs; each appending thread has its own decompression buffers. */
public final class LogAppender {

    private final BatchChecks checks;
    private final LogProducers producers;
    private final ThreadLocal<RequestLocal> buffers = ThreadLocal.withInitial(RequestLocal::withThreadConfinedCaching);

    /** Creates an appender that rejects batches larger than this after decompression, and too many producers. */
    public LogAppender(long decompressedBytesMax, LogProducers producers) {
        this.checks = new BatchChecks(decompressedBytesMax);
        this.producers = producers;
    }

    /**
     * Validates and appends all batches, or none.
     *
     * @param tasks the background tasks of the log
     * @throws KafkaStorageException if the disk failed
     */
    Outcome<Appended> append(UnifiedLog log, LogTasks tasks, ByteBuffer batches, AppendOrigin origin, int leaderEpoch) {
        var problem = checks.problem(batches, log.config());
        if (problem.isPresent()) {
            return new Outcome.Rejected<>(problem.get());
        }
        return origin == AppendOrigin.CLIENT
                ? producers.limited(log, batches, () -> appendAll(log, tasks, batches, origin, leaderEpoch))
                : appendAll(log, tasks, batches, origin, leaderEpoch);
    }

    private Outcome<Appended> appendAll(
            UnifiedLog log, LogTasks tasks, ByteBuffer batches, AppendOrigin origin, int leaderEpoch) {
        long endBefore = log.logEndOffset();
        try {
            int first = (int) BatchFormat.sizeAt(batches, batches.position());
            var appended = appendOne(log, batches.slice(batches.position(), first), origin, leaderEpoch);
            return Outcome.done(
                    first == batches.remaining()
                            ? appended
                            : appendRest(log, batches, first, appended, origin, leaderEpoch));
        } catch (KafkaStorageException e) {
            throw e;
        } catch (RuntimeException e) {
            Rejection refusal = AppendRefusals.of(e).orElseThrow(() -> e);
            if (log.logEndOffset() > endBefore) {
                // Remove the batches before the rejected one. They are above the high watermark, so nobody has read
                // them.
                tasks.truncate(() -> log.truncateTo(endBefore));
            }
            return new Outcome.Rejected<>(refusal);
        }
    }

    /** Appends the other batches one by one, as Kafka's log accepts only one at a time. */
    private Appended appendRest(
            UnifiedLog log, ByteBuffer batches, int firstSize, Appended first, AppendOrigin origin, int leaderEpoch) {
        var last = first;
        boolean duplicate = first.duplicate();
        int at = batches.position() + firstSize;
        while (at < batches.limit()) {
            int size = (int) BatchFormat.sizeAt(batches, at);
            last = appendOne(log, batches.slice(at, size), origin, leaderEpoch);
            duplicate &= last.duplicate();
            at += size;
        }
        return new Appended(
                first.baseOffset(), last.endOffsetExclusive(), last.appendTimeMs(), last.startOffset(), duplicate);
    }

    private Appended appendOne(UnifiedLog log, ByteBuffer batch, AppendOrigin origin, int leaderEpoch) {
        long endBefore = log.logEndOffset();
        IndexSizing.prepare(log);
        var info = log.appendAsLeader(
                MemoryRecords.readableRecords(batch),
                leaderEpoch,
                kafkaOrigin(origin),
                buffers.get(),
                VerificationGuard.SENTINEL,
                transactionVersion(origin));
        return new Appended(
                info.firstOffset(),
                info.lastOffset() + 1,
                appendTime(log, info),
                log.logStartOffset(),
                info.firstOffset() < endBefore);
    }

    private static long appendTime(UnifiedLog log, LogAppendInfo info) {
        return log.config().messageTimestampType == TimestampType.LOG_APPEND_TIME ? info.logAppendTime() : -1;
    }

    /** The version that selects the check of a marker's epoch (KIP-1228): this one accepts markers of both versions. */
    private static short transactionVersion(AppendOrigin origin) {
        return switch (origin) {
            case CLIENT -> TransactionVersion.TV_UNKNOWN;
            case COORDINATOR -> TransactionVersion.TV_1.featureLevel();
        };
    }

    static org.apache.kafka.storage.internals.log.AppendOrigin kafkaOrigin(AppendOrigin origin) {
        return switch (origin) {
            case CLIENT -> org.apache.kafka.storage.internals.log.AppendOrigin.CLIENT;
            case COORDINATOR -> org.apache.kafka.storage.internals.log.AppendOrigin.COORDINATOR;
        };
    }
}
