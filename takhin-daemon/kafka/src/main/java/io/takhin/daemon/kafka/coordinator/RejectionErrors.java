package io.takhin.daemon.kafka.coordinator;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.kafka.api.KafkaErrors;
import org.apache.kafka.common.protocol.Errors;

/** Maps rejected appends of a coordinator to the errors that Kafka's coordinator runtime expects. */
public final class RejectionErrors {

    private RejectionErrors() {}

    /** The error for an outcome; NONE if successful. An unknown outcome is a timeout, after which clients retry. */
    public static Errors of(Outcome<?> outcome) {
        return switch (outcome) {
            case Outcome.Done<?> _ -> Errors.NONE;
            case Outcome.Rejected<?>(var rejection) -> of(rejection.reason());
            case Outcome.Unknown<?> _ -> Errors.REQUEST_TIMED_OUT;
        };
    }

    /**
     * The error for a reason of a rejection. If a client would retry at the same node, the error must be one that makes
     * the runtime unload the partition.
     */
    public static Errors of(Rejection.Reason reason) {
        return switch (reason) {
            case NOT_READY, OVERLOADED -> Errors.NOT_LEADER_OR_FOLLOWER;
            default -> KafkaErrors.of(reason);
        };
    }
}
