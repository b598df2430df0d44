package io.takhin.daemon.cluster.apply;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.metadata.Generation;
import io.takhin.daemon.core.replica.LogClaims;

/** What a node's metadata says about the partitions that none of its data groups has. Thread-safe; does not block. */
public interface Listings {

    /** The listings of a node that knows no current metadata. */
    Listings UNKNOWN = _ -> LogClaims.Listing.EXPECTED;

    /** Where a partition belongs; {@link LogClaims.Listing#UNKNOWN} if the metadata lacks it. */
    LogClaims.Listing listing(PartitionId partition);

    /** The recovery epoch of the metadata. */
    default int epoch() {
        return 0;
    }

    /** The history of a partition that the metadata has, see {@link Generation#history}. */
    default int history(PartitionId partition) {
        return Generation.FIRST.history();
    }
}
