package io.takhin.daemon.storage.log;

import io.takhin.daemon.storage.verify.CorruptLogException;
import io.takhin.daemon.storage.verify.LogVerifier;
import java.io.IOException;
import java.util.HashMap;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Computes the start offset that retention demands. The leader proposes it, and every replica applies the same. */
final class ReplicaRetention {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaRetention.class);

    private ReplicaRetention() {}

    /** The start offset at a time. A log that can't be read keeps its own, and other logs are not affected. */
    static long startOffset(UnifiedLog log, LogVerifier verifier, LogConfig config, long nowMs) {
        if (!config.delete) {
            return log.logStartOffset();
        }
        // Before the timestamps are read: a record appended meanwhile must not be deleted with an old segment.
        long end = log.highWatermark();
        try {
            if (config.retentionMs >= 0) {
                // A wrong largest timestamp would delete records too early, on all replicas.
                verifier.checkTimes(nowMs - config.retentionMs);
            }
            return Math.max(expired(log, config.retentionMs, nowMs, end), surplus(log, config.retentionSize, end));
        } catch (CorruptLogException e) {
            LOG.atDebug().setCause(e).log("Retention skips a damaged log; the damage has been logged before");
        } catch (IOException | KafkaStorageException e) {
            LOG.atError()
                    .addKeyValue("directory", log.dir())
                    .setCause(e)
                    .log("Could not read the timestamps of a log; retention skips it");
        }
        return log.logStartOffset();
    }

    private static long expired(UnifiedLog log, long retentionMs, long nowMs, long end) throws IOException {
        return retentionMs < 0
                ? log.logStartOffset()
                : startAfter(log, segment -> nowMs - segment.largestTimestamp() > retentionMs, end);
    }

    private static long surplus(UnifiedLog log, long retentionBytes, long end) throws IOException {
        long excess = retentionBytes < 0 ? 0 : log.size() - retentionBytes;
        if (excess <= 0) {
            return log.logStartOffset();
        }
        var remaining = new long[] {excess};
        return startAfter(
                log,
                segment -> {
                    remaining[0] -= segment.size();
                    return remaining[0] >= 0;
                },
                end);
    }

    /** Whether retention demands that a segment is deleted. */
    @FunctionalInterface
    private interface Condition {
        boolean holds(LogSegment segment) throws IOException;
    }

    /**
     * Returns the start offset after deleting the leading segments that fulfil a condition. It is taken from the name
     * of the next segment, because the last batch of a segment may be damaged. The log may change concurrently, so the
     * next segment is looked up in Kafka's log.
     */
    private static long startAfter(UnifiedLog log, Condition condition, long end) throws IOException {
        var next = new HashMap<LogSegment, Long>();
        var deletable = log.deletableSegments((segment, following) -> {
            next.put(segment, following.map(LogSegment::baseOffset).orElse(end));
            return condition.holds(segment);
        });
        return deletable.isEmpty() ? log.logStartOffset() : Math.min(next.getOrDefault(deletable.getLast(), end), end);
    }
}
