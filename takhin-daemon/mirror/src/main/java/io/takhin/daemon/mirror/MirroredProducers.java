package io.takhin.daemon.mirror;

import io.takhin.common.config.Limit;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.replica.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Limits the transactional producers that a mirror brings to the partitions that this node leads. Each log remembers
 * them until they expire, and no coordinator here has admitted them. Thread-safe.
 */
final class MirroredProducers {

    /** Counting takes time for each producer, so a partition is counted again only after this many batches. */
    private static final int BATCHES_UNCOUNTED = 100;

    @Limit(
            of = "Heap of each transactional producer of a mirror in a partition, in the pool `mirror-producers`",
            value = "their partitions fail until some have expired")
    private static final int PRODUCER_BYTES = 500;

    private final MirrorPorts ports;
    private final Map<PartitionId, Integer> counted = new ConcurrentHashMap<>();
    private final Map<PartitionId, Integer> uncounted = new ConcurrentHashMap<>();

    MirroredProducers(MirrorPorts ports) {
        this.ports = ports;
    }

    /** The number of batches that belong to transactions. */
    static int transactionalBatches(ByteBuffer batches) {
        return (int) BatchHeader.readAll(batches).stream()
                .filter(BatchHeader::transactional)
                .count();
    }

    /** Notes how many batches of transactions were appended. */
    void appended(PartitionId id, int transactional) throws IOException {
        if (transactional > 0 && uncounted.merge(id, transactional, Integer::sum) > BATCHES_UNCOUNTED) {
            count(id);
        }
    }

    private void count(PartitionId id) throws IOException {
        counted.put(
                id, MirrorPorts.done(ports.backend().transactionalProducers(id)).size());
        uncounted.remove(id);
    }

    /**
     * The partitions that must pause: while the total is over the limit, all those with many producers; otherwise none.
     */
    Set<PartitionId> overLimit() {
        long all = counted.values().stream().mapToLong(Integer::longValue).sum();
        return all * PRODUCER_BYTES <= ports.memory().producerBytesMax()
                ? Set.of()
                : counted.entrySet().stream()
                        .filter(entry -> entry.getValue() > BATCHES_UNCOUNTED)
                        .map(Map.Entry::getKey)
                        .collect(Collectors.toSet());
    }

    /** Forgets all partitions except those in {@code led}, and recounts the producers of the paused ones. */
    void review(Set<PartitionId> led) throws IOException {
        counted.keySet().retainAll(led);
        uncounted.keySet().retainAll(led);
        for (var id : overLimit()) {
            count(id);
        }
    }
}
