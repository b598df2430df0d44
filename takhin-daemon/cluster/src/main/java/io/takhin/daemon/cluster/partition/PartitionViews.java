package io.takhin.daemon.cluster.partition;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.cluster.group.DataGroupMember;
import io.takhin.daemon.cluster.status.DataGroupLocations;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.port.log.PartitionLeader;
import io.takhin.daemon.port.log.PartitionReplicas;
import io.takhin.daemon.port.log.PartitionStatus;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Predicate;

/** Locations and replica states of partitions as known to this node, without requests to other nodes. */
public record PartitionViews(PartitionLookup partitions, DataGroupLocations locations) {

    /**
     * Whether this node leads a partition. Called for each read of each partition, so it does not collect everything
     * that {@link #status} does.
     */
    public Outcome<PartitionLeader> leader(PartitionId id) {
        return partitions.find(id).map(open -> {
            var group = open.group();
            var leadership = group.leadership();
            return new PartitionLeader(
                    serving(group, leadership.leader()).equals(OptionalInt.of(group.nodeId())),
                    open.topic().generation(id.partition()).leaderEpoch(leadership.term()));
        });
    }

    public long sizeBytes(PartitionId id) {
        return partitions.sizeBytes(id);
    }

    /** The status of a partition. Without a replica on this node, its offsets are unknown. */
    public Outcome<PartitionStatus> status(PartitionId id) {
        return partitions
                .assigned(id)
                .flatMap(assigned -> partitions.isHere(id, assigned)
                        ? status(id, partitions.open(id, assigned))
                        : replicas(id).map(PartitionStatus.UNKNOWN::with));
    }

    private Outcome<PartitionStatus> status(PartitionId id, Outcome<PartitionLookup.Open> found) {
        return found.map(open -> {
            var log = open.log();
            var location = locations.of(open.group().number());
            return new PartitionStatus(
                    serving(open.group(), location.leader()),
                    open.topic().generation(id.partition()).leaderEpoch(location.term()),
                    location.members(),
                    without(location.inSync(), locations.offline(open.group().number(), id, location.members())),
                    log.startOffset(),
                    log.highWatermark(),
                    log.lastStableOffset(),
                    log.sizeBytes());
        });
    }

    /**
     * The leader and the replicas of a partition. A new leader is reported before it serves requests, because appends
     * can wait for it: a client that gets no leader would back off before it retries. A leader that has not opened the
     * partition yet is not reported, because it could not accept appends.
     */
    public Outcome<PartitionReplicas> replicas(PartitionId id) {
        return partitions.assigned(id).map(assigned -> {
            var location = locations.of(assigned.number());
            boolean opening = assigned.group()
                            .filter(group -> location.leader().equals(OptionalInt.of(group.nodeId())))
                            .isPresent()
                    && !(partitions.find(id) instanceof Outcome.Done<PartitionLookup.Open> _);
            var offline = locations.offline(assigned.number(), id, location.members());
            return new PartitionReplicas(
                    opening ? OptionalInt.empty() : location.leader(),
                    assigned.topic().generation(id.partition()).leaderEpoch(location.term()),
                    location.members(),
                    without(location.inSync(), offline),
                    offline);
        });
    }

    /** See {@link io.takhin.daemon.port.Partitions#regularTopics}. */
    public Predicate<TopicState> regularTopics() {
        if (!locations.noneOffline()) {
            return _ -> false;
        }
        return topic -> Set.copyOf(topic.groups()).stream()
                .flatMap(number -> partitions.groups().serving(number).stream())
                .allMatch(group -> group.machine()
                        .image()
                        .topic(topic.id())
                        .filter(placed -> placed.topic().groups().equals(topic.groups()))
                        .isPresent());
    }

    private static List<Integer> without(List<Integer> nodes, List<Integer> offline) {
        return offline.isEmpty()
                ? nodes
                : nodes.stream().filter(node -> !offline.contains(node)).toList();
    }

    /**
     * The leader of a group if it can serve requests. This node can't until it has applied everything that earlier
     * leaders committed: until then its logs may lack acknowledged records, and a coordinator would load an outdated
     * state (Raft §8).
     */
    private static OptionalInt serving(DataGroupMember group, OptionalInt leader) {
        return leader.equals(OptionalInt.of(group.nodeId())) && !group.leads() ? OptionalInt.empty() : leader;
    }
}
