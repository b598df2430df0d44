package io.takhin.raft.group;

/** The outcome of an entry that was submitted to this node's replica of a Raft group. */
public sealed interface Submitted {

    /**
     * The entry is committed and applied.
     *
     * @param reply the result of applying it
     */
    record Applied(byte[] reply) implements Submitted {}

    /**
     * The entry is certainly not in the log.
     *
     * @param reason the kind of refusal
     * @param message a text for users
     */
    record Refused(Reason reason, String message) implements Submitted {}

    /**
     * The entry may be in the log, or get into it.
     *
     * @param message a text for users
     */
    record Unknown(String message) implements Submitted {}

    /** Why an entry was refused. */
    enum Reason {
        /** Another node leads, or none. */
        NOT_LEADER,
        /** Too many entries are in flight. */
        OVERLOADED,
        /** The replica is starting or stopping. */
        NOT_READY
    }
}
