package io.takhin.daemon.storage;

import io.takhin.daemon.core.replica.LogClaims;
import io.takhin.daemon.core.replica.LogOwner;
import io.takhin.daemon.core.replica.OffsetRange;

/** The claims of the one data group of a test's cluster. */
public final class Claims {

    /** The id of that cluster. */
    public static final String CLUSTER = "test";

    public static final LogOwner OWNER = new LogOwner(CLUSTER.hashCode(), 0, -1, 0, 0, LogOwner.State.WHOLE);

    /** A partition has moved to other nodes. */
    public static final LogClaims.None MOVED =
            new LogClaims.None(LogClaims.Listing.MOVED, OWNER.cluster(), 0, OWNER.history());

    private Claims() {}

    /** The claim of the node's own snapshot. */
    public static LogClaims.Claim synced(OffsetRange offsets) {
        return new LogClaims.Claim(OWNER, offsets, LogClaims.Basis.SYNCED);
    }

    /** The claim of an entry or of the leader's snapshot. */
    public static LogClaims.Claim replicated(OffsetRange offsets) {
        return new LogClaims.Claim(OWNER, offsets, LogClaims.Basis.REPLICATED);
    }
}
