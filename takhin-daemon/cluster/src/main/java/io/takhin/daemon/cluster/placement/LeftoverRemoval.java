package io.takhin.daemon.cluster.placement;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.cluster.group.RaftGroups;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.port.log.ReplicaStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes the {@link LeftoverLogs} of a node. One thread at a time uses an instance. */
final class LeftoverRemoval {

    private static final Logger LOG = LoggerFactory.getLogger(LeftoverRemoval.class);

    /** How often the logs are searched. */
    private static final long SEARCH_NANOS = 20_000_000_000L;

    private final RaftGroups groups;
    private final ReplicaStore store;
    private final int node;
    private final LeftoverLogs leftovers = new LeftoverLogs();

    /** The logs that an earlier process has left and no snapshot names. Each topic's files are listed once. */
    private final Map<TopicId, Set<PartitionId>> unopened = new HashMap<>();

    private @Nullable Long searchedNanos;

    LeftoverRemoval(RaftGroups groups, int node) {
        this.groups = groups;
        this.store = groups.replicas().store();
        this.node = node;
    }

    /** Searches the logs if that is due. Blocks on disks. */
    void run() {
        long now = groups.time().nanoTime();
        if (searchedNanos != null && now - searchedNanos < SEARCH_NANOS) {
            return;
        }
        searchedNanos = now;
        var metadata = groups.image();
        var images =
                groups.data().stream().map(group -> group.machine().image()).toList();
        unopened.keySet().removeIf(id -> metadata.topic(id).isEmpty());
        Function<PartitionId, TopicState> topic =
                id -> metadata.topic(id.topicId()).orElseThrow();
        leftovers
                .find(metadata, node, images, id -> hasUnneededLog(topic.apply(id), id))
                .forEach(id -> delete(topic.apply(id), id));
    }

    private boolean hasUnneededLog(TopicState topic, PartitionId id) {
        return (store.replica(id).isPresent() || unopened(topic).contains(id)) && !groups.needsLog(id);
    }

    private void delete(TopicState topic, PartitionId id) {
        try {
            groups.replicas().remove(topic, List.of(id));
            unopened(topic).remove(id);
        } catch (IOException e) {
            LOG.atWarn()
                    .addKeyValue("topic", topic.name())
                    .addKeyValue("partition", id.partition())
                    .setCause(e)
                    .log("Could not delete the log of a partition that has moved to other nodes");
        }
    }

    private Set<PartitionId> unopened(TopicState topic) {
        return unopened.computeIfAbsent(topic.id(), _ -> {
            var found = new HashSet<PartitionId>();
            try {
                store.stored(topic).stream()
                        .filter(id -> store.replica(id).isEmpty())
                        .forEach(found::add);
            } catch (IOException | UncheckedIOException e) {
                LOG.atWarn()
                        .addKeyValue("topic", topic.name())
                        .setCause(e)
                        .log("Could not look for logs of partitions that have moved to other nodes; the next start"
                                + " does");
            }
            return found;
        });
    }
}
