package io.takhin.daemon.core.replica;

import io.takhin.daemon.core.replica.LogClaims.Basis;
import io.takhin.daemon.core.replica.LogClaims.Claim;
import io.takhin.daemon.core.replica.LogOwner.State;

/**
 * What happens to the log of a replica. {@link #of} is the only place that decides it; docs/design/partition-logs.md
 * has its table.
 *
 * @param finding the row of the table, which determines the {@link Action}
 * @param owner the owner that the manifest names afterwards. A cut and a new owner must be stored by one commit
 * @param need how the trash treats the records that leave the log
 */
public record LogFate(Finding finding, LogOwner owner, RecoveryNeed need) {

    /** What the executor does. */
    public enum Action {
        /** The log is read and written as it is. */
        SERVE,
        /** The records after the claim's end are removed, and the log is then served. */
        TRUNCATE,
        /** The log is not served before it has the records of another replica. */
        COPY,
        /** The records stay as they are, and the claim does not write them. */
        RETAIN,
        /** The log moves to the trash. */
        DELETE
    }

    /** The rows of the table, in the order in which they are tried. */
    public enum Finding {
        /** A later generation owns the log. */
        SUPERSEDED(Action.RETAIN),
        /** The log was synced for the claim, but now has the records of another history. This is damage. */
        FOREIGN(Action.COPY),
        /** The log has the records of an abandoned history, all of which are removed. */
        ABANDONED(Action.COPY),
        /** The claim has released the partition. */
        RELEASED(Action.RETAIN),
        /** The log was synced for the claim, but now lacks records. This is damage. */
        SHORTENED(Action.COPY),
        /** The log has not got all records yet. */
        LAGGING(Action.COPY),
        /** The log has records after the claim's end, or has records although the claim has none. */
        LONGER(Action.TRUNCATE),
        /** The log ends where the claim ends. */
        EQUAL(Action.SERVE),
        /** A data group may claim the log soon. */
        EXPECTED(Action.RETAIN),
        /** The partition has moved, but no other replica is known to serve it. */
        LAST_COPY(Action.RETAIN),
        /** The partition has moved. */
        MOVED(Action.DELETE),
        /** The partition was deleted on request. */
        DELETED(Action.DELETE),
        /** The records belong to no topic, and the metadata may never have known their topic. This is reported. */
        ORPHAN(Action.RETAIN),
        /** The records belong to no topic, and this metadata has known their topic, so it has deleted the topic. */
        LEFTOVER(Action.DELETE);

        private final Action action;

        Finding(Action action) {
            this.action = action;
        }

        /** The action of this row. */
        public Action action() {
            return action;
        }
    }

    /** The action of its row. */
    public Action action() {
        return finding.action;
    }

    /**
     * Whether the disk has lost or replaced what this node had synced. The files then stay as they are, for a repair.
     */
    public boolean isDamage() {
        return finding == Finding.FOREIGN || finding == Finding.SHORTENED;
    }

    /**
     * Decides the fate of a log. Pure and total.
     *
     * @param stored the owner in the log's manifest; {@link LogOwner#NONE} without a manifest
     * @param endOffset the end offset in the manifest; 0 without one
     * @param need the state of recoveries: whether removed records of this partition may be needed
     */
    public static LogFate of(LogOwner stored, long endOffset, LogClaims claims, RecoveryNeed need) {
        return switch (claims) {
            case Claim claim -> claimed(stored, endOffset, claim, need);
            case LogClaims.None none -> unclaimed(stored, none, need);
        };
    }

    private static LogFate claimed(LogOwner stored, long endOffset, Claim claim, RecoveryNeed need) {
        var wanted = claim.owner();
        long wantedEnd = claim.offsets().endOffset();
        if (stored.supersedes(wanted)) {
            return new LogFate(Finding.SUPERSEDED, stored, need);
        }
        // A snapshot does not keep the log of a released partition on the node.
        boolean wasSynced =
                claim.basis() == Basis.SYNCED && stored.state() != State.COPYING && wanted.state() != State.RELEASED;
        boolean isForeign = stored.cluster() != wanted.cluster();
        boolean isOfOtherHistory = endOffset > 0
                && (isForeign || (stored.history() != wanted.history() && claim.basis() != Basis.CONTINUED));
        if (isOfOtherHistory && wantedEnd == 0) {
            // Outside a recovery, a new partition has taken the name of a log that belonged to no topic.
            return new LogFate(Finding.LONGER, wanted, uniqueNeed(isForeign || need != RecoveryNeed.KEPT));
        }
        if (isOfOtherHistory) {
            return wasSynced
                    ? new LogFate(Finding.FOREIGN, stored, RecoveryNeed.KEPT)
                    : new LogFate(Finding.ABANDONED, wanted.in(State.COPYING), uniqueNeed(isForeign));
        }
        if (wanted.state() == State.RELEASED) {
            return new LogFate(Finding.RELEASED, wanted, need);
        }
        if (endOffset < wantedEnd) {
            return wasSynced
                    ? new LogFate(Finding.SHORTENED, stored, need)
                    : new LogFate(Finding.LAGGING, wanted.in(State.COPYING), need);
        }
        // The Raft log repeats what follows a snapshot, unless it has lost entries. The need is KEPT then.
        boolean isReplayed = wasSynced && need != RecoveryNeed.KEPT;
        return new LogFate(
                endOffset > wantedEnd ? Finding.LONGER : Finding.EQUAL, wanted, isReplayed ? RecoveryNeed.SPARE : need);
    }

    private static LogFate unclaimed(LogOwner stored, LogClaims.None none, RecoveryNeed need) {
        // A log without a manifest counts as one of this cluster's first history and recovery epoch.
        boolean wasListed =
                (stored.equals(LogOwner.NONE) || stored.cluster() == none.cluster()) && stored.epoch() == none.epoch();
        boolean isForeign = stored.group() >= 0 && stored.cluster() != none.cluster();
        boolean isUnique = isForeign || stored.history() != none.history();
        return switch (none.listing()) {
            case EXPECTED -> new LogFate(Finding.EXPECTED, stored, need);
            case MOVED ->
                need == RecoveryNeed.MAY_BE_LAST_COPY
                        ? new LogFate(Finding.LAST_COPY, stored, need)
                        : new LogFate(Finding.MOVED, stored, isUnique ? uniqueNeed(isForeign) : need);
            case DELETED -> new LogFate(Finding.DELETED, stored, RecoveryNeed.SPARE);
            case UNKNOWN -> new LogFate(wasListed ? Finding.LEFTOVER : Finding.ORPHAN, stored, RecoveryNeed.KEPT);
        };
    }

    /** The need for the records of another history, which no other replica has. They are never spare. */
    private static RecoveryNeed uniqueNeed(boolean isUnexplained) {
        return isUnexplained ? RecoveryNeed.ORPHANED : RecoveryNeed.KEPT;
    }
}
