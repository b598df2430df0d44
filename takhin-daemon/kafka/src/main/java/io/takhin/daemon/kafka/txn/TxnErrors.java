package io.takhin.daemon.kafka.txn;

import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Converts failures of the coordinator runtime to error codes that make clients look up the coordinator again. */
final class TxnErrors {

    private static final Logger LOG = LoggerFactory.getLogger(TxnErrors.class);

    private TxnErrors() {}

    static Errors of(Throwable failure) {
        var cause = Errors.maybeUnwrapException(failure);
        var error = Errors.forException(cause);
        return switch (error) {
            case NOT_LEADER_OR_FOLLOWER, KAFKA_STORAGE_ERROR -> Errors.NOT_COORDINATOR;
            case UNKNOWN_TOPIC_OR_PARTITION, NOT_ENOUGH_REPLICAS, REQUEST_TIMED_OUT -> Errors.COORDINATOR_NOT_AVAILABLE;
            case UNKNOWN_SERVER_ERROR -> {
                LOG.atError().setCause(cause).log("The transaction coordinator failed");
                yield error;
            }
            default -> error;
        };
    }
}
