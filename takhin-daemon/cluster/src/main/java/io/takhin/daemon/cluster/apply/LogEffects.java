package io.takhin.daemon.cluster.apply;

import io.takhin.daemon.core.replica.LogEffect;
import io.takhin.daemon.core.replica.PartitionState;
import io.takhin.daemon.port.log.ReplicaLog;
import java.io.IOException;

/** Applies the effects of entries to a partition's log. */
final class LogEffects {

    private LogEffects() {}

    /** Applies an effect. */
    static void run(ReplicaLog log, LogEffect.OnPartition effect) throws IOException {
        switch (effect) {
            case LogEffect.Append append -> append(log, append);
            case LogEffect.Reset(var _, var offset) -> log.resetTo(offset);
            case LogEffect.Trim(var _, var startOffset) -> log.trimTo(startOffset);
        }
    }

    private static void append(ReplicaLog log, LogEffect.Append append) throws IOException {
        long offset = append.before().endOffset();
        if (log.endOffset() != offset) {
            throw new IOException("partition " + log.id() + " ends at " + log.endOffset() + ", not at " + offset);
        }
        log.appendCommitted(append.stamped());
        offset = append.after().endOffset();
        if (log.endOffset() != offset) {
            throw new IOException(
                    "partition " + log.id() + " ends at " + log.endOffset() + " where " + offset + " is expected");
        }
    }

    /**
     * Fails if a log has records that a recovery has discarded, so that the log goes offline until
     * {@link ReplicaRepair} has removed them.
     */
    static void refuseLost(ReplicaLog log, PartitionState state) throws IOException {
        if (log.has(state.lost())) {
            throw new IOException("it has records that takhin recover has discarded, which are being removed");
        }
    }
}
