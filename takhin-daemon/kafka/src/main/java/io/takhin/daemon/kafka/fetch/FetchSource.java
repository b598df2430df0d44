package io.takhin.daemon.kafka.fetch;

import io.takhin.daemon.port.Partitions;
import io.takhin.daemon.port.RecordBatches;
import io.takhin.daemon.port.Subscription;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;

/** The partitions of a Fetch, for its {@link LongPoll}. */
record FetchSource(
        Partitions backend,
        RecordBatches records,
        ReplicaChoice replicas,
        List<RequestedPartition> requested,
        FetchLimits limits)
        implements LongPoll.Source<List<FetchedPartition>> {

    /** Starts the poll. */
    CompletableFuture<List<FetchedPartition>> poll(ScheduledExecutorService executor) {
        return LongPoll.start(this, executor, limits.waitMsMax());
    }

    @Override
    public CompletableFuture<List<FetchedPartition>> read(boolean last) {
        var pass = new ReadPass(backend, records, replicas, requested, limits).start();
        return last
                ? pass.thenApply(fetched ->
                        fetched.stream().map(FetchedPartition::atDeadline).toList())
                : pass;
    }

    @Override
    public boolean isComplete(List<FetchedPartition> fetched) {
        return fetched.isEmpty()
                || fetched.stream().anyMatch(each -> each.failed() || each.redirected() || each.isOlderSegment())
                || fetched.stream().mapToLong(FetchedPartition::sizeBytes).sum() >= limits.bytesMin();
    }

    @Override
    public List<Subscription> subscribe(Runnable wake) {
        return requested.stream()
                .map(partition -> ReadPass.partition(backend, partition.key()))
                .flatMap(Optional::stream)
                .map(partition -> backend.onAppend(partition, wake))
                .toList();
    }
}
