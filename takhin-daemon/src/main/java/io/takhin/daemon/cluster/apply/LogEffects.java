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
        if (log.endOffset() > state.endOffset()) {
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
     * Continues a log that another data group has written up to this state.
     *
     * @throws IOException if the log ends before that state
     */
    static void adopt(ReplicaLog log, PartitionState state) throws IOException {
        if (log.endOffset() < state.endOffset()) {
            throw new IOException("its records from offset " + log.endOffset() + " to " + state.endOffset()
                    + " are not on this node yet");
        }
        log.revertTo(state.endOffset());
        log.trimTo(state.startOffset());
    }

    /**
     * Restores a log to an earlier state.
     *
     * @throws IOException if the log ends before that state
     */
    static void restore(ReplicaLog log, PartitionState state) throws IOException {
        if (log.restsAt(state.startOffset(), state.endOffset())) {
            return;
        }
        if (log.mayHaveGaps()) {
            // Compaction may have removed the last records, so that the file ends earlier.
            log.skipTo(state.endOffset());
        }
        if (log.endOffset() < state.endOffset()) {
            throw new IOException("partition " + log.id() + " ends at " + log.endOffset()
                    + ", but its records were on the disk up to " + state.endOffset());
        }
        log.revertTo(state.endOffset());
        log.trimTo(state.startOffset());
    }
}
