package io.takhin.daemon.kafka.topic;

import io.takhin.daemon.port.NewTopic;
import java.util.Optional;
import java.util.stream.LongStream;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/**
 * Limits the number of partitions that one request may create for all its topics. As in Kafka, the whole request is
 * rejected with POLICY_VIOLATION.
 *
 * @param partitionsMax the limit, 1 or more
 * @param partitionsDefault number of partitions of a topic that is created without one
 */
public record PartitionBudget(int partitionsMax, int partitionsDefault) {

    /** The partitions of a new topic, given the number in the request. */
    long newTopic(int requested) {
        return requested == NewTopic.DEFAULT ? partitionsDefault : Math.max(requested, 0);
    }

    /** Returns an error if a request exceeds the limit, given the number of new partitions for each topic. */
    Optional<ApiError> problem(LongStream requested) {
        long sum = requested.sum();
        return sum <= partitionsMax
                ? Optional.empty()
                : Optional.of(new ApiError(
                        Errors.POLICY_VIOLATION,
                        "the request creates " + sum
                                + " partitions, more than the limit (kafka.maxCreatePartitions) of " + partitionsMax));
    }
}
