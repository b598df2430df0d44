package io.takhin.daemon.kafka.api;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** Maps rejections to Kafka's error codes. */
public final class KafkaErrors {

    private KafkaErrors() {}

    public static Errors of(Rejection.Reason reason) {
        return switch (reason) {
            case UNAUTHORIZED -> Errors.TOPIC_AUTHORIZATION_FAILED;
            case UNKNOWN_TOPIC, UNKNOWN_PARTITION -> Errors.UNKNOWN_TOPIC_OR_PARTITION;
            case TOPIC_EXISTS -> Errors.TOPIC_ALREADY_EXISTS;
            case INVALID_TOPIC -> Errors.INVALID_TOPIC_EXCEPTION;
            case INVALID_PARTITIONS -> Errors.INVALID_PARTITIONS;
            case INVALID_REPLICATION_FACTOR -> Errors.INVALID_REPLICATION_FACTOR;
            case INVALID_ASSIGNMENT -> Errors.INVALID_REPLICA_ASSIGNMENT;
            case INVALID_CONFIG -> Errors.INVALID_CONFIG;
            case ALREADY_FORMATTED, CHANGE_IN_PROGRESS, INVALID_REQUEST -> Errors.INVALID_REQUEST;
            case NOT_LEADER -> Errors.NOT_LEADER_OR_FOLLOWER;
            case RECORD_TOO_LARGE -> Errors.MESSAGE_TOO_LARGE;
            case CORRUPT_BATCH -> Errors.CORRUPT_MESSAGE;
            case INVALID_RECORD -> Errors.INVALID_RECORD;
            case INVALID_TIMESTAMP -> Errors.INVALID_TIMESTAMP;
            case UNSUPPORTED_FORMAT -> Errors.UNSUPPORTED_COMPRESSION_TYPE;
            case OUT_OF_ORDER_SEQUENCE -> Errors.OUT_OF_ORDER_SEQUENCE_NUMBER;
            case DUPLICATE_SEQUENCE -> Errors.DUPLICATE_SEQUENCE_NUMBER;
            case PRODUCER_FENCED -> Errors.INVALID_PRODUCER_EPOCH;
            case UNKNOWN_PRODUCER -> Errors.UNKNOWN_PRODUCER_ID;
            // All clients retry this error, and unlike after a timeout they know that the batch was not appended.
            case TOO_MANY_PRODUCERS -> Errors.NOT_ENOUGH_REPLICAS;
            case INVALID_TXN_STATE -> Errors.INVALID_TXN_STATE;
            case OFFSET_OUT_OF_RANGE -> Errors.OFFSET_OUT_OF_RANGE;
            case POLICY_VIOLATION -> Errors.POLICY_VIOLATION;
            case UNKNOWN_GROUP -> Errors.GROUP_ID_NOT_FOUND;
            case UNKNOWN_USER, UNKNOWN_TOKEN -> Errors.RESOURCE_NOT_FOUND;
            case GROUP_NOT_EMPTY -> Errors.NON_EMPTY_GROUP;
            case STORAGE_FULL, STORAGE_FAILED -> Errors.KAFKA_STORAGE_ERROR;
            case OVERLOADED, NOT_READY -> Errors.REQUEST_TIMED_OUT;
            case INTERNAL -> Errors.UNKNOWN_SERVER_ERROR;
        };
    }

    /** The error code and message for an outcome; NONE if successful. */
    public static ApiError of(Outcome<?> outcome) {
        return switch (outcome) {
            case Outcome.Done<?> _ -> ApiError.NONE;
            case Outcome.Rejected<?>(var rejection) -> new ApiError(of(rejection.reason()), rejection.message());
            // Retriable. Producers with an id can retry without duplicates (KIP-98).
            case Outcome.Unknown<?>(var message) -> new ApiError(Errors.REQUEST_TIMED_OUT, message);
        };
    }

    /** The value of a successful outcome. Throws Kafka's exception for any other. */
    public static <T> T require(Outcome<T> outcome) {
        if (outcome instanceof Outcome.Done<T>(var value)) {
            return value;
        }
        throw of(outcome).exception();
    }
}
