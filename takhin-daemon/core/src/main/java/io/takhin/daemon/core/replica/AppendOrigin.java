package io.takhin.daemon.core.replica;

/** The origin of a batch, which determines the checks (KIP-98). */
public enum AppendOrigin {
    /** A client: producer epochs and sequence numbers are checked. */
    CLIENT,
    /**
     * A coordinator of this cluster (offsets, group metadata, transaction markers): producer epochs are checked, but
     * not sequence numbers, as coordinators number the records of each append from 0.
     */
    COORDINATOR,
    /** A mirror: the append consists of {@link MirroredBatches}, which keep their offsets. */
    MIRROR,
    /**
     * A writer of this cluster that has decided on what it has read: the append is refused with OFFSET_OUT_OF_RANGE
     * unless the partition ends at the base offset of its first batch. So a repeated or delayed append is harmless.
     */
    CONDITIONAL
}
