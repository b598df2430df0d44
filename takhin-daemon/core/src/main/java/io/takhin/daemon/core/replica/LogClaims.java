package io.takhin.daemon.core.replica;

/** What the data groups of a node demand of one partition log: the input of {@link LogFate#of} beside the manifest. */
public sealed interface LogClaims {

    /**
     * A data group has the partition.
     *
     * @param owner what the manifest should say
     * @param offsets the offsets that the log should have
     */
    record Claim(LogOwner owner, OffsetRange offsets, Basis basis) implements LogClaims {

        /** A copy with another state of the owner and another basis. */
        public Claim with(LogOwner.State state, Basis newBasis) {
            return new Claim(owner.in(state), offsets, newBasis);
        }
    }

    /** Where the offsets of a claim come from. */
    enum Basis {
        /** This node has synced the log up to them, for a snapshot or before it closed the log. */
        SYNCED,
        /** An entry or the leader's snapshot has them, so this node's log may lag. */
        REPLICATED,
        /**
         * They follow from this node's log, whose history they continue: a recovery took them from this node, or the
         * data group had the log already.
         */
        CONTINUED
    }

    /**
     * No data group on the node has the partition, or would have it after a restart.
     *
     * @param cluster the {@link LogOwner#cluster} of the node
     * @param epoch the present recovery epoch of the metadata
     * @param history the {@link LogOwner#history} of the partition, if the metadata has it
     */
    record None(Listing listing, int cluster, int epoch, int history) implements LogClaims {}

    /** What the metadata says about a partition that no data group on the node has. */
    enum Listing {
        /** The partition belongs on this node, or the node's metadata may be outdated. */
        EXPECTED,
        /** The partition belongs on other nodes. */
        MOVED,
        /** The metadata lacks the partition, and this process has seen it in the present recovery epoch. */
        DELETED,
        /** The metadata lacks the partition, and only the manifest can show why. */
        UNKNOWN
    }
}
