package io.takhin.daemon.kafka.share;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.kafka.fetch.LongPoll;
import io.takhin.daemon.port.Partitions;
import io.takhin.daemon.port.Subscription;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The partitions of a ShareFetch, for its {@link LongPoll}. A read acquires records of one partition after another,
 * until the request's limits are reached. Owned by the share thread.
 *
 * @param partitions the partitions that can be read, in order
 * @param refused the others, with their errors
 * @param limits the limits of the whole request
 */
record SharePoll(
        Partitions backend,
        ShareSession session,
        Map<PartitionId, LedPartition> partitions,
        Map<PartitionId, Delivery> refused,
        Demand limits)
        implements LongPoll.Source<Map<PartitionId, Delivery>> {

    @Override
    public CompletableFuture<Map<PartitionId, Delivery>> read(boolean last) {
        var pass = new Pass(last || refused.values().stream().anyMatch(Delivery::isUrgent));
        var start = new CompletableFuture<Void>();
        var chain = start;
        for (var entry : partitions.entrySet()) {
            chain = chain.thenCompose(_ -> pass.acquire(entry.getKey(), entry.getValue()));
        }
        start.complete(null);
        return chain.thenApply(_ -> pass.deliveries);
    }

    @Override
    public boolean isComplete(Map<PartitionId, Delivery> deliveries) {
        return session.isClosed() || deliveries.values().stream().anyMatch(Delivery::isUrgent);
    }

    @Override
    public List<Subscription> subscribe(Runnable wake) {
        var all = new ArrayList<Subscription>();
        partitions.forEach((id, partition) -> {
            all.add(backend.onAppend(id, wake));
            all.add(partition.onAvailable(wake));
        });
        return all;
    }

    private final class Pass {

        private final Map<PartitionId, Delivery> deliveries = new LinkedHashMap<>(refused);
        private int bytesMissing;
        private int bytes;
        private int records;

        Pass(boolean last) {
            this.bytesMissing = last ? 0 : limits.bytesMin();
        }

        CompletableFuture<Void> acquire(PartitionId id, LedPartition partition) {
            if (records >= limits.recordsMax() || bytes >= limits.bytesMax() || session.isClosed()) {
                return CompletableFuture.completedFuture(null);
            }
            var demand = new Demand(
                    limits.mode(),
                    limits.batchSize(),
                    limits.recordsMax() - records,
                    bytesMissing,
                    limits.bytesMax() - bytes,
                    records == 0);
            return partition.acquire(session, demand).thenAccept(delivery -> {
                bytesMissing = Math.max(0, bytesMissing - delivery.readableBytes());
                bytes += delivery.records().sizeInBytes();
                records += delivery.count();
                if (delivery.error().isFailure() || !delivery.acquired().isEmpty()) {
                    deliveries.put(id, delivery);
                }
            });
        }
    }
}
