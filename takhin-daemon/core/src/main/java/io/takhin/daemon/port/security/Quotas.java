package io.takhin.daemon.port.security;

/**
 * The quotas of clients of the admin port. What a client uses there counts together with what it uses through the Kafka
 * port. Without quotas, a call costs one read of a field. Thread-safe; does not block.
 */
public interface Quotas {

    /**
     * The client id of all clients of the admin port. {@code takhin consume --group} uses the same id at the Kafka
     * port.
     */
    String CLIENT_ID = "takhin";

    /** Counts records that a client writes, and returns for how long to delay them, in ms. */
    int delayAppend(Caller caller, int bytes);

    /** Counts records that a client reads, and returns for how long to delay them, in ms. */
    int delayRead(Caller caller, int bytes);

    /** How much a client may read within the window of its quota, ten seconds, in bytes; at least 1. */
    int readBytesMax(Caller caller);

    /**
     * Counts partitions that a client creates or deletes.
     *
     * @throws io.takhin.common.error.TakhinException OVERLOADED if the quota is used up; nothing is counted then
     */
    void requireTopicChange(Caller caller, int partitions);
}
