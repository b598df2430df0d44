package io.takhin.daemon.kafka.produce;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection.InvalidRecord;
import io.takhin.daemon.core.replica.Appended;
import io.takhin.daemon.kafka.api.KafkaErrors;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.requests.ApiError;

/**
 * The result of one append of a Produce request.
 *
 * @param name the topic name from the request, empty if it has an id
 * @param topicId the topic id from the request, zero if it has a name
 * @param partition the partition id, if known
 * @param error why the append failed
 * @param invalidRecords the invalid records, if the error is caused by individual records
 * @param appended the offsets of the records
 */
record PartitionResult(
        String name,
        Uuid topicId,
        int index,
        Optional<PartitionId> partition,
        ApiError error,
        List<InvalidRecord> invalidRecords,
        Optional<Appended> appended) {

    static PartitionResult refused(TopicProduceData requested, int index, ApiError error) {
        return new PartitionResult(
                requested.name(), requested.topicId(), index, Optional.empty(), error, List.of(), Optional.empty());
    }

    static PartitionResult of(TopicProduceData requested, int index, PartitionId partition, Outcome<Appended> outcome) {
        return new PartitionResult(
                requested.name(),
                requested.topicId(),
                index,
                Optional.of(partition),
                KafkaErrors.of(outcome),
                outcome instanceof Outcome.Rejected<Appended>(var rejection) ? rejection.invalidRecords() : List.of(),
                outcome instanceof Outcome.Done<Appended>(var appended) ? Optional.of(appended) : Optional.empty());
    }
}
