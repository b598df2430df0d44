package io.takhin.daemon.kafka.share;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.kafka.api.Leadership;
import io.takhin.daemon.kafka.api.TopicIds;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;

/** The share partitions that are loaded on this node. Owned by the share thread. */
final class LedPartitions {

    private final ShareNode node;
    private final Map<Key, LedPartition> loaded = new HashMap<>();

    private record Key(String group, PartitionId id) {}

    LedPartitions(ShareNode node) {
        this.node = node;
    }

    /** The share partition, if it is loaded and still serves. */
    Optional<LedPartition> find(String group, PartitionId id) {
        return Optional.ofNullable(loaded.get(new Key(group, id))).filter(LedPartition::isCurrent);
    }

    /**
     * Starts to load a share partition that {@link #find} does not have. Empty if there is no memory for it.
     *
     * @param address the client's address, for which the memory counts until the share partition is unloaded
     */
    Optional<LedPartition> load(String group, String topic, PartitionId id, InetAddress address) {
        if (!node.memory().tryAdd(address, LockMemory.PARTITION_BYTES)) {
            return Optional.empty();
        }
        var key = new Key(group, id);
        var previous = loaded.get(key);
        var partition = new LedPartition(
                node,
                group,
                new TopicIdPartition(TopicIds.uuid(id.topicId()), id.partition(), topic),
                Leadership.epoch(node.backend(), id),
                previous == null ? CompletableFuture.completedFuture(null) : previous.drained(),
                unused -> {
                    loaded.remove(key, unused);
                    node.memory().release(address, LockMemory.PARTITION_BYTES);
                });
        loaded.put(key, partition);
        partition.load();
        return Optional.of(partition);
    }
}
