package io.takhin.daemon.cluster.apply;

import io.takhin.common.json.RecordJson;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.raft.apply.AppliedState;
import io.takhin.raft.apply.RaftGroupMachine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Three nodes with virtual time and simulated disks, and the code under test between them: {@link AppliedState}, the
 * machines of the groups, {@link CatchUp}, {@link ReplicaRecovery} and the snapshots. One thread does all, in an order
 * that follows from the seed.
 */
final class SimulatedCluster {

    static final int NODES = 3;
    /** The last one is added later, and takes partitions over. */
    static final int DATA_GROUPS = 3;

    /** How deep events run in the middle of others. */
    private static final int DEPTH_MAX = 2;

    private final Random random;
    private final PlantedBug bug;
    private final CommittedHistory history =
            new CommittedHistory(id -> operators().hasDeleted(id));
    private final Map<String, SimulatedRaft> rafts = new LinkedHashMap<>();
    private final List<SimulatedNode> nodes = new ArrayList<>();
    private final SimulatedClients clients;
    private final SimulatedOperators operators;
    private final SimulatedSplits splits = new SimulatedSplits(this);
    private boolean settling;
    private long nanoTime = 1;
    private int depth;

    SimulatedCluster(long seed, PlantedBug bug) {
        this.random = new Random(seed);
        this.bug = bug;
        rafts.put("metadata", new SimulatedRaft(random, NODES, bug));
        for (int number = 0; number < DATA_GROUPS; number++) {
            rafts.put("data-" + number, new SimulatedRaft(random, NODES, bug));
        }
        for (int id = 0; id < NODES; id++) {
            nodes.add(new SimulatedNode(id, this));
        }
        this.clients = new SimulatedClients(this);
        this.operators = new SimulatedOperators(this);
    }

    Random random() {
        return random;
    }

    PlantedBug bug() {
        return bug;
    }

    CommittedHistory history() {
        return history;
    }

    SimulatedRaft raft(String group) {
        return Objects.requireNonNull(rafts.get(group));
    }

    long nanoTime() {
        return nanoTime;
    }

    /** The time by a node's clock, which is some seconds off. */
    long clockMs(int node) {
        return 1_700_000_000_000L + nanoTime / 1_000_000 + node * 3000L;
    }

    /** A group's replica on its leader. */
    Optional<SimulatedReplica> leader(String group) {
        int leader = raft(group).leader();
        return leader == SimulatedRaft.NONE ? Optional.empty() : replica(leader, group);
    }

    /** A group's replicas on the nodes that run. */
    List<SimulatedReplica> replicas(String group) {
        return IntStream.range(0, NODES)
                .mapToObj(node -> replica(node, group))
                .flatMap(Optional::stream)
                .toList();
    }

    private Optional<SimulatedReplica> replica(int node, String group) {
        return nodes.get(node).groups().stream()
                .filter(replica -> replica.name().equals(group))
                .findFirst();
    }

    /** The metadata that the leader of its group has applied. */
    Optional<MetadataGroup.At> metadata() {
        return leader("metadata").map(replica -> ((MetadataGroup) replica.machine()).newest());
    }

    /** The metadata that a node has applied. */
    MetadataGroup.At metadataOn(int node) {
        return ((MetadataGroup) nodes.get(node).groups().getFirst().machine()).newest();
    }

    SimulatedOperators operators() {
        return operators;
    }

    long oldestProducerMs() {
        return clients.oldestMs();
    }

    /** A peer as a node calls it; others continue while it waits. */
    RaftGroupMachine.Source source(int asking, int peer, String group) {
        return query -> {
            nodes.get(asking).meanwhile();
            var replica = replica(peer, group).orElseThrow(() -> new IOException("node " + peer + " is unreachable"));
            var snapshotter = replica.snapshotter();
            return switch (RecordJson.read(query, ReplicaQuery.class, RecordJson.Unknown.REFUSE)) {
                case ReplicaQuery.NewestSnapshot newest ->
                    snapshotter
                            .newestForCopy()
                            .orElseThrow(() -> new IOException("there is no snapshot yet"))
                            .toBytes();
                default -> {
                    snapshotter.extend();
                    try {
                        yield replica.answer(query);
                    } catch (SimulatedDisk.PowerLoss e) {
                        throw new IOException("node " + peer + " has crashed");
                    }
                }
            };
        };
    }

    List<RaftGroupMachine.Source> peers(int node, String group) {
        return IntStream.range(0, NODES)
                .filter(peer -> peer != node)
                .mapToObj(peer -> source(node, peer, group))
                .toList();
    }

    /** Lets other things happen in the middle of one. */
    void meanwhile() {
        if (depth < DEPTH_MAX && random.nextInt(4) == 0) {
            depth++;
            for (int n = random.nextInt(6); n > 0; n--) {
                step();
            }
            depth--;
        }
    }

    /** Lets time pass for a caller that waits. */
    void pass() {
        if (settling) {
            nodes.forEach(this::progress);
            nodes.forEach(node -> unlessEnded(node::work));
        } else {
            step();
        }
    }

    /** Has something happen. */
    void step() {
        nanoTime += random.nextInt(20_000_000);
        var node = nodes.get(random.nextInt(NODES));
        int what = random.nextInt(1000);
        if (what < 550) {
            progress(node);
        } else if (what < 780) {
            clients.act();
        } else if (what < 846) {
            operators.act();
        } else if (what < 850) {
            if (depth == 0) {
                splits.act();
            }
        } else if (what < 930) {
            unlessEnded(node::work);
        } else if (what < 932) {
            unlessEnded(() -> node.groups().forEach(SimulatedReplica::writeSnapshot));
        } else if (what < 960) {
            unlessEnded(() -> any(node.groups()).ifPresent(SimulatedReplica::recover));
        } else {
            fault(node, random.nextInt(40));
        }
    }

    private void fault(SimulatedNode node, int what) {
        if (what < 12) {
            any(List.copyOf(rafts.values())).ifPresent(this::elect);
        } else if (what < 26) {
            if (!node.isRunning()) {
                unlessEnded(node::start);
            }
        } else if (what < 28) {
            node.crash();
        } else if (what < 30) {
            node.disk().crashSoon();
        } else if (what < 32) {
            unlessEnded(node::stop);
        } else if (what < 34) {
            node.disk().setFull(true);
        } else if (what < 35) {
            node.disk().setFailing(true);
        } else {
            node.disk().setFull(false);
            node.disk().setFailing(false);
        }
    }

    /** Crashes all nodes at once, unless the faults have ended. */
    void losePower() {
        if (!settling) {
            nodes.forEach(SimulatedNode::crash);
        }
    }

    int handoverSteps() {
        return splits.handoverSteps();
    }

    private void elect(SimulatedRaft raft) {
        raft.elect(nodes.stream()
                .filter(SimulatedNode::isRunning)
                .map(SimulatedNode::id)
                .toList());
    }

    private <T> Optional<T> any(List<T> choices) {
        return choices.isEmpty() ? Optional.empty() : Optional.of(choices.get(random.nextInt(choices.size())));
    }

    /** Entries reach a node and are applied there. */
    private void progress(SimulatedNode node) {
        unlessEnded(() -> {
            for (var group : node.groups()) {
                if (random.nextBoolean()) {
                    group.receive();
                }
                for (int n = random.nextInt(6); n > 0 && group.isFree(); n--) {
                    apply(group);
                }
                if (group.isFree()) {
                    install(group);
                }
            }
        });
    }

    private static void apply(SimulatedReplica group) {
        try {
            group.apply();
        } catch (IOException e) {
            throw new AssertionError("an entry of " + group.name() + " can't be applied", e);
        }
    }

    private static void install(SimulatedReplica group) {
        try {
            group.install();
        } catch (IOException e) {
            // The leader repeats its notification.
            return;
        }
    }

    private static void unlessEnded(Runnable action) {
        try {
            action.run();
        } catch (SimulatedDisk.PowerLoss e) {
            // It ended in the middle of this; another may run already.
            return;
        }
    }

    /** Ends all faults and checks what the replicas have once all is quiet. */
    void settle() {
        settling = true;
        for (int round = 0; round < 400; round++) {
            nanoTime += 1_000_000_000;
            for (var node : nodes) {
                node.disk().setFull(false);
                node.disk().setFailing(false);
                if (!node.isRunning()) {
                    unlessEnded(node::start);
                }
            }
            rafts.values().stream()
                    .filter(raft -> raft.leader() == SimulatedRaft.NONE)
                    .forEach(this::elect);
            for (int n = 0; n < 20; n++) {
                pass();
            }
            nodes.forEach(node -> unlessEnded(() -> node.groups().forEach(SimulatedReplica::recover)));
            nodes.forEach(node -> unlessEnded(() -> node.groups().forEach(SimulatedReplica::writeSnapshot)));
            splits.finish();
            operators.reconcile();
            clients.retry();
            if (isQuiet()) {
                clients.check(nodes.stream().map(SimulatedNode::replicas).toList());
                return;
            }
        }
        throw new AssertionError("the cluster does not settle: " + clients + ", " + nodes);
    }

    private boolean isQuiet() {
        return clients.isQuiet()
                && splits.isQuiet()
                && operators.isQuiet()
                && nodes.stream()
                        .allMatch(node -> node.isRunning()
                                && node.replicas().noneOffline()
                                && node.groups().stream().allMatch(SimulatedReplica::isCurrent));
    }

    MetadataImage image() {
        return metadata().map(MetadataGroup.At::image).orElse(MetadataImage.EMPTY);
    }
}
