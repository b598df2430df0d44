package io.takhin.daemon.kafka.txn;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;

/**
 * For each transactional id, the partitions of its previous transaction that the current one has not added yet. Most
 * producers write to the same partitions again, so the first record of a transaction names them too, and adding one of
 * them needs no further commit. Owned by a {@link TxnShard}.
 *
 * <p>The invariant: the stored partitions of an open transaction include all that its producer was granted, and none of
 * those is listed here. So it is always safe to forget the entry of an id, as a new leader of the shard does: some
 * partitions then get a marker although they have no records of the transaction.
 */
final class ExpectedPartitions {

    /** Limits the memory of a shard, and what a record can have in addition. */
    static final int PARTITIONS_MAX = 2048;

    private final Map<String, Set<TopicPartition>> byId = new HashMap<>();
    private int count;

    Set<TopicPartition> of(String id) {
        return byId.getOrDefault(id, Set.of());
    }

    /** Expects these partitions in the next transaction of an id, if there is room for them. */
    void expect(String id, Set<TopicPartition> partitions) {
        forget(id);
        if (!partitions.isEmpty() && count + partitions.size() <= PARTITIONS_MAX) {
            byId.put(id, new HashSet<>(partitions));
            count += partitions.size();
        }
    }

    /** Called before the producer is told that these partitions belong to its transaction. */
    void granted(String id, Collection<TopicPartition> partitions) {
        var expected = byId.get(id);
        if (expected != null) {
            count -= expected.size();
            partitions.forEach(expected::remove);
            count += expected.size();
        }
    }

    void forget(String id) {
        count -= of(id).size();
        byId.remove(id);
    }

    void forgetIf(Predicate<String> id) {
        byId.keySet().stream().filter(id).toList().forEach(this::forget);
    }
}
