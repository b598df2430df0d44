package io.takhin.daemon.cluster.placement;

import io.takhin.daemon.cluster.apply.DataGroup;
import io.takhin.daemon.cluster.apply.MetadataGroup;
import io.takhin.daemon.cluster.placement.SimulatedRaftGroup.Entry;
import io.takhin.daemon.cluster.placement.SimulatedRaftGroup.Replica;
import io.takhin.daemon.core.metadata.ClusterControl;
import io.takhin.daemon.core.metadata.DataGroupPlacement;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.NodeAddress;
import io.takhin.daemon.core.placement.MemberSteps;
import io.takhin.daemon.core.placement.PlacementNode;
import io.takhin.daemon.core.placement.PlacementNode.State;
import io.takhin.daemon.core.replica.TopicUpdates;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A node. It follows the metadata with a delay, and does with it what {@link ReplicaHosting}, {@link MemberDriver} and
 * {@code TopicPlacement} do, by the same decisions.
 */
final class SimulatedHost {

    static final long REPLACE_AFTER_MS = Duration.ofMinutes(15).toMillis();
    private static final long COPIED_BYTES_PER_MS = 100_000;
    private static final long DISK_BYTES = 1L << 50;
    private static final long CANCEL_MS = 5_000;

    private final int id;
    private final String rack;
    private final SimulatedPlacement cluster;
    private final Map<Integer, Replica> replicas = new TreeMap<>();
    private final Set<Integer> everHosted = new HashSet<>();
    private final Map<Integer, Long> cancelledMs = new HashMap<>();
    private final Map<Integer, Long> reconciled = new HashMap<>();
    private MetadataGroup.At metadata;
    private Map<Integer, Long> placed = Map.of();
    private boolean up = true;
    private boolean destroyed;
    private long changedMs;

    /** What it has last told the others: the versions of placements, and the indexes of its replicas. */
    private Map<Integer, Long> reportedPlaced = Map.of();

    private Map<Integer, Long> reportedIndexes = Map.of();

    SimulatedHost(int id, String rack, SimulatedPlacement cluster) {
        this.id = id;
        this.rack = rack;
        this.cluster = cluster;
        this.metadata = cluster.metadata();
        this.changedMs = cluster.nowMs();
    }

    int id() {
        return id;
    }

    String rack() {
        return rack;
    }

    NodeAddress address() {
        return new NodeAddress(id, "db" + id + ":7000");
    }

    boolean isUp() {
        return up;
    }

    boolean isDestroyed() {
        return destroyed;
    }

    void setUp(boolean now) {
        if (up != now && !destroyed) {
            up = now;
            changedMs = cluster.nowMs();
            // A node that starts does nothing before it has caught up.
            metadata = cluster.metadata();
        }
    }

    /** Ends it for good, with its disk. */
    void destroy() {
        setUp(false);
        destroyed = true;
    }

    @Nullable
    Replica replica(int group) {
        return replicas.get(group);
    }

    Set<Integer> groups() {
        return replicas.keySet();
    }

    MetadataImage image() {
        return metadata.image();
    }

    /** The node as the metadata leader sees it. */
    PlacementNode view(ClusterControl control) {
        long sinceMs = cluster.nowMs() - changedMs;
        var reachable = sinceMs < 3000 ? State.STARTING : State.USABLE;
        var unreachable = sinceMs > REPLACE_AFTER_MS ? State.LOST : State.UNREACHABLE;
        return new PlacementNode(
                address(), rack, control.isEmptied(id) ? State.EMPTIED : up ? reachable : unreachable, DISK_BYTES);
    }

    void open(int group, Entry first) {
        replicas.put(group, new Replica(first));
        everHosted.add(group);
    }

    /** Runs some of its periodic tasks, all of them if much time has passed. */
    void work(Random random, boolean all) {
        if (all || random.nextBoolean()) {
            metadata = cluster.metadata();
        }
        if (all || random.nextBoolean()) {
            host();
        }
        if (all || random.nextBoolean()) {
            reportedPlaced = placed;
            reportedIndexes = new HashMap<>();
            replicas.forEach((group, replica) -> reportedIndexes.put(group, replica.last.index()));
        }
        for (int number : List.copyOf(replicas.keySet())) {
            var group = cluster.group(number);
            if (group.leader().orElse(null) == this && (all || random.nextBoolean())) {
                reconcile(group);
                image().control().placed(number).filter(_ -> group.isIdle()).ifPresent(next -> drive(group, next));
            }
        }
    }

    private void host() {
        var done = new HashMap<Integer, Long>();
        for (var placement : image().control().placement().groups()) {
            int number = placement.group();
            if (placement.has(id)) {
                cancelledMs.remove(number);
                if (!replicas.containsKey(number)) {
                    var seed = placement.seed();
                    boolean first = seed != null
                            && !everHosted.contains(number)
                            && seed.voters().contains(address());
                    open(number, first ? SimulatedPlacement.first(number, seed) : Entry.none(number));
                }
                done.put(number, placement.version());
            } else if (replicas.containsKey(number) && isObsolete(placement)) {
                replicas.remove(number);
                cancelledMs.remove(number);
            }
        }
        placed = done;
    }

    private boolean isObsolete(DataGroupPlacement placement) {
        if (placement.nodes().isEmpty() || cluster.bug() == PlantedBug.REPLICA_DELETED_EARLY) {
            return true;
        }
        long now = cluster.nowMs();
        var committed = cluster.reported(placement.group()).voters();
        return now - cancelledMs.computeIfAbsent(placement.group(), _ -> now) > CANCEL_MS
                && committed != null
                && MemberSteps.isExcluded(
                        id, replicas.get(placement.group()).last.voters(), committed);
    }

    private void reconcile(SimulatedRaftGroup group) {
        // Nothing to compare while neither the metadata nor the leader has changed.
        long key = metadata.index() << 24 | group.term() % (1 << 24);
        if (!Objects.equals(reconciled.put(group.number, key), key)) {
            TopicUpdates.missing(image(), metadata.index(), group.last().image(), null)
                    .forEach(command -> group.propose(DataGroup.toBytes(command), _ -> {}));
        }
    }

    private void drive(SimulatedRaftGroup group, DataGroupPlacement placement) {
        var voters = group.last().voters();
        var next = MemberSteps.next(
                voters.nodes(),
                placement,
                node -> cluster.host(node).up
                        && Objects.equals(cluster.host(node).reportedPlaced.get(group.number), placement.version()),
                node -> cluster.host(node).up
                        && cluster.host(node).reportedIndexes.getOrDefault(group.number, -1L) >= voters.index(),
                Comparator.comparing((Integer node) -> cluster.host(node).up).thenComparing(node -> node == id));
        if (next.size() > voters.nodes().size()) {
            add(group, cluster.host(next.getLast()).replica(group.number), next);
        } else if (!next.contains(id)) {
            group.elect(cluster.random());
        } else if (next.size() < voters.nodes().size()) {
            group.changeMembers(next);
        }
    }

    /** A new member votes when it has copied the records. */
    private void add(SimulatedRaftGroup group, @Nullable Replica joining, List<Integer> members) {
        if (joining != null && joining.copiedAtMs == 0) {
            joining.copiedAtMs = cluster.nowMs() + cluster.sizeBytes(group.number) / COPIED_BYTES_PER_MS;
        } else if (joining != null && cluster.nowMs() >= joining.copiedAtMs) {
            group.changeMembers(members);
            joining.last = group.last();
            cluster.count("copies");
        }
    }

    @Override
    public String toString() {
        return "node " + id + (up ? " " : destroyed ? " destroyed " : " down ") + replicas.keySet();
    }
}
