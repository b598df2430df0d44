package io.takhin.daemon.backup;

import io.takhin.common.backup.BackupSecret;
import io.takhin.common.backup.BackupStore;
import io.takhin.common.backup.Sealed;
import io.takhin.common.json.RecordJson;
import io.takhin.common.model.PartitionId;
import io.takhin.common.store.ObjectStore;
import io.takhin.daemon.port.Backend;
import io.takhin.daemon.port.log.TopicConfigRules;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * What all parts of a node's backup need.
 *
 * @param log the partitions
 * @param rules the defaults of topic configs
 * @param clusterId the cluster, under whose name the store has its objects
 * @param store the store
 * @param secret the key of encrypted backups
 * @param interval how often the newest records are stored
 * @param clock the time of records
 */
record BackupContext(
        Backend log,
        TopicConfigRules rules,
        String clusterId,
        ObjectStore store,
        Optional<BackupSecret> secret,
        Duration interval,
        Clock clock) {

    /** What the store has of this cluster. */
    BackupStore stored() {
        return new BackupStore(store, clusterId, secret);
    }

    /** Stores a record as sealed JSON. */
    void put(String key, Record content) throws IOException {
        var json = ByteBuffer.wrap(RecordJson.toBytes(content));
        store.put(key, Sealed.write(key, List.of(json), secret));
    }

    /** Whether this node leads the cluster's metadata. */
    boolean leadsMetadata() {
        var view = log.cluster();
        return view.controllerId().equals(OptionalInt.of(view.nodeId()));
    }

    /** Whether compaction removes records of a partition. */
    boolean isCompacted(PartitionId partition) {
        return log.metadata().topic(partition.topicId()).stream()
                .flatMap(topic -> rules.effective(topic.configs()).stream())
                .anyMatch(config ->
                        config.name().equals("cleanup.policy") && config.value().contains("compact"));
    }
}
