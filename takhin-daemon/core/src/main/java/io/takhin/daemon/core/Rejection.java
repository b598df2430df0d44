package io.takhin.daemon.core;

import java.util.List;

/**
 * A refusal by the domain: expected, the same on every replica, without any change. Each protocol handler maps the
 * reason to its own codes in one exhaustive switch.
 *
 * @param reason the kind of refusal
 * @param message one line for the user
 * @param invalidRecords the invalid records, if single records were refused; incomplete if there are many
 */
public record Rejection(Reason reason, String message, List<InvalidRecord> invalidRecords) {

    /** Copies the list. */
    public Rejection {
        invalidRecords = List.copyOf(invalidRecords);
    }

    /** A refusal that does not concern single records. */
    public Rejection(Reason reason, String message) {
        this(reason, message, List.of());
    }

    /**
     * An invalid record.
     *
     * @param index its index in its batch, from 0
     * @param message the rule that it violates
     */
    public record InvalidRecord(int index, String message) {}

    /** Kinds of refusals. */
    public enum Reason {
        /** The client lacks a permission. */
        UNAUTHORIZED,
        /** There is no topic with this name or id. */
        UNKNOWN_TOPIC,
        /** The topic has no such partition. */
        UNKNOWN_PARTITION,
        /** There is a topic with this name. */
        TOPIC_EXISTS,
        /** The name violates {@link io.takhin.common.model.TopicNames}. */
        INVALID_TOPIC,
        /** The number of partitions is below 1, above the limit, or not above the current one. */
        INVALID_PARTITIONS,
        /** More replicas than nodes, or less than one. */
        INVALID_REPLICATION_FACTOR,
        /** A replica assignment with the wrong number of partitions, unknown nodes or duplicates. */
        INVALID_ASSIGNMENT,
        /** An unknown config or a value out of bounds. */
        INVALID_CONFIG,
        /** The cluster already has another id. */
        ALREADY_FORMATTED,
        /** Another membership change is in progress. */
        CHANGE_IN_PROGRESS,
        /** The request itself is invalid. */
        INVALID_REQUEST,
        /** This node is not the leader for the request. */
        NOT_LEADER,
        /** A record or batch is larger than the topic allows. */
        RECORD_TOO_LARGE,
        /** A batch fails its checksum or its format. */
        CORRUPT_BATCH,
        /** A record breaks a rule of the topic, such as no key on a compacted one. */
        INVALID_RECORD,
        /** A record's timestamp differs from the current time by more than the topic allows. */
        INVALID_TIMESTAMP,
        /** An unsupported format or compression type. */
        UNSUPPORTED_FORMAT,
        /** A producer's sequence number is not the next one (KIP-98). */
        OUT_OF_ORDER_SEQUENCE,
        /** A batch that was written before; its offset is no longer known (KIP-98). */
        DUPLICATE_SEQUENCE,
        /** A newer instance of the producer has taken over (KIP-98). */
        PRODUCER_FENCED,
        /** The producer id is unknown or expired (KIP-360). */
        UNKNOWN_PRODUCER,
        /** There is no memory for another producer yet; the request can be retried. */
        TOO_MANY_PRODUCERS,
        /** A transactional batch outside an open transaction, or vice versa (KIP-98, KIP-890). */
        INVALID_TXN_STATE,
        /** The offset is before the first record or after the end. */
        OFFSET_OUT_OF_RANGE,
        /** The topic's policy forbids it, such as deleting records of a compacted topic. */
        POLICY_VIOLATION,
        /** There is no consumer group with this name. */
        UNKNOWN_GROUP,
        /** The consumer group has members. */
        GROUP_NOT_EMPTY,
        /** There is no user with this name. */
        UNKNOWN_USER,
        /** There is no access token with this id. */
        UNKNOWN_TOKEN,
        /** The free disk space is below the reserve. */
        STORAGE_FULL,
        /** An I/O error. */
        STORAGE_FAILED,
        /** The queue of the log is full; the request can be retried. */
        OVERLOADED,
        /** The node is starting or stopping; the request can be retried. */
        NOT_READY,
        /** An internal error, the same on every replica; nothing changed. */
        INTERNAL
    }
}
