package io.takhin.daemon.port.log;

import io.takhin.common.config.Limit;
import io.takhin.daemon.core.replica.Producers;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * The state of an idempotent or transactional producer in a log (KIP-98, KIP-664).
 *
 * @param epoch its highest epoch
 * @param lastSequence the sequence number of its last record, -1 if unknown
 * @param lastTimestampMs time of its last write, in ms since the epoch
 * @param coordinatorEpoch the epoch of the coordinator that wrote its last marker, -1 for none
 * @param txnStartOffset the first offset of its open transaction, if there is one
 */
public record ActiveProducer(
        long producerId,
        int epoch,
        int lastSequence,
        long lastTimestampMs,
        int coordinatorEpoch,
        OptionalLong txnStartOffset) {
    @Limit(
            of = "Producers of a partition in a response to DescribeProducers, besides those with recent transactions",
            value = "those with the lowest ids are omitted")
    private static final int DESCRIBED_PRODUCERS_MAX = 50_000;

    /**
     * A partition's producers by id. The log knows the producers with recent transactions, and the data group all
     * others.
     */
    public static List<ActiveProducer> all(Producers remembered, PartitionLog log) throws IOException {
        var all = new TreeMap<Long, ActiveProducer>();
        for (var entry : remembered.byId().entrySet()) {
            var state = entry.getValue();
            int lastSequence =
                    state.batches().isEmpty() ? -1 : state.batches().getLast().lastSequence();
            all.put(
                    entry.getKey(),
                    new ActiveProducer(
                            entry.getKey(), state.epoch(), lastSequence, state.lastSeenMs(), -1, OptionalLong.empty()));
            if (all.size() > DESCRIBED_PRODUCERS_MAX) {
                all.pollFirstEntry();
            }
        }
        log.producers()
                .forEach(producer -> all.merge(
                        producer.producerId(),
                        producer,
                        (known, inLog) -> new ActiveProducer(
                                inLog.producerId,
                                Math.max(known.epoch, inLog.epoch),
                                known.lastSequence,
                                inLog.lastTimestampMs < 0 ? known.lastTimestampMs : inLog.lastTimestampMs,
                                inLog.coordinatorEpoch,
                                inLog.txnStartOffset)));
        return List.copyOf(all.values());
    }
}
