package io.takhin.daemon.kafka.share;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.kafka.api.KafkaErrors;
import io.takhin.daemon.kafka.api.TopicIds;
import io.takhin.daemon.port.Partitions;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.OffsetAt;
import io.takhin.daemon.port.log.OffsetQuery;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.server.util.PartitionMetadataClient;

/** Looks up the high watermarks from which the group coordinator computes the lag of share groups. */
public record EndOffsets(Partitions backend) implements PartitionMetadataClient {

    @Override
    public Map<TopicPartition, CompletableFuture<PartitionMetadataClient.OffsetResponse>> listLatestOffsets(
            Set<TopicPartition> names) {
        return names.stream()
                .collect(Collectors.toMap(
                        Function.identity(),
                        name -> endOffset(name)
                                .thenApply(outcome -> new PartitionMetadataClient.OffsetResponse(
                                        outcome instanceof Outcome.Done<OffsetAt>(var end) ? end.offset() : -1,
                                        KafkaErrors.of(outcome).error()))));
    }

    private CompletableFuture<Outcome<OffsetAt>> endOffset(TopicPartition name) {
        return TopicIds.partition(backend.metadata(), name.topic(), name.partition())
                .map(id -> backend.offsetAt(id, new OffsetQuery.Latest(Isolation.READ_UNCOMMITTED)))
                .orElseGet(() -> CompletableFuture.completedFuture(
                        Outcome.reject(Rejection.Reason.UNKNOWN_PARTITION, name + " does not exist")));
    }

    @Override
    public void close() {
        // Nothing to close: this class has no threads.
    }
}
