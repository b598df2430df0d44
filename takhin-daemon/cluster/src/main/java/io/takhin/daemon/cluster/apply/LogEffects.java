package io.takhin.daemon.cluster.apply;

import io.takhin.daemon.core.replica.LogEffect;
import io.takhin.daemon.core.replica.PartitionState;
import io.takhin.daemon.port.log.ReplicaLog;
import java.io.IOException;

/** Applies the effects of entries and snapshots to a partition's log. */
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

    /**
     * Removes records beyond the replayed state of a partition: they were written after the snapshot, or before the
     * topic was dropped. Their entries are applied again.
     */
    static void place(ReplicaLog log, PartitionState state) throws IOException {
        // An empty log may have the files of an earlier replica.
        if (log.endOffset() > state.endOffset() || state.endOffset() == 0) {
            log.revertTo(state.endOffset());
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
     * Restores a log to the state of a snapshot, or to the state in which another data group has handed it over.
     *
     * @throws LaggingLogException if the log ends before that state
     */
    static void restore(ReplicaLog log, PartitionState state) throws IOException {
        if (log.endOffset() < state.endOffset()) {
            throw new LaggingLogException(log.endOffset(), state.endOffset());
        }
        log.revertTo(state.endOffset());
        log.trimTo(state.startOffset());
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
