package io.takhin.daemon.core.replica;

/** Whether a recovery may need the records that a node removes from a partition log. */
public enum RecoveryNeed {
    /** Other replicas are in service, the Raft log has the records, or the partition is deleted. */
    SPARE,
    /** The other replicas may be lost. The records are kept as long as that is uncertain. */
    MAY_BE_LAST_COPY,
    /** A recovery has not been acknowledged. The records are kept until it is, and for at least a day. */
    KEPT,
    /**
     * Neither a request nor a recovery explains the records. They are reported, and kept until that is acknowledged.
     */
    ORPHANED
}
