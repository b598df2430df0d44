package io.takhin.daemon.cluster.simulation;

import io.takhin.common.error.AdminError;
import io.takhin.common.error.Applied;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.model.PartitionId;
import io.takhin.common.net.NodeTls;
import io.takhin.daemon.cluster.RaftBackend;
import io.takhin.daemon.cluster.RaftOptions;
import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.raft.peer.RecoveryEpoch;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The machines of a cluster and their network, and the true state of the cluster, which no node knows. */
final class SimulatedCluster {

    static final Duration REPLACE_AFTER = Duration.ofSeconds(15);

    private static final String ID = "Fh3kS9vQTl2bXn0w";
    static final int FIRST_DATA_GROUPS = 3;
    private static final long EPOCH_MS = 1_800_000_000_000L;

    private final EventLoop loop;
    private final Path directory;
    private final PlantedBug bug;
    private final SimulatedNetwork network;
    private final SimulatedProcess outside;
    private final RaftOptions.Tuning tuning;
    private final RaftGroupIds ids = new RaftGroupIds(ID, 0);
    private final Map<Integer, UUID> dataIds = new HashMap<>();
    private final Map<RecoveryEpoch, Map<UUID, UUID>> laterIds = new HashMap<>();
    private final Map<Integer, SimulatedMachine> machines = new TreeMap<>();
    private final Map<String, Integer> counts = new TreeMap<>();
    private MetadataImage metadata = MetadataImage.EMPTY;
    private long metadataIndex = -1;
    private RecoveryEpoch epoch = RecoveryEpoch.FIRST;

    SimulatedCluster(EventLoop loop, Path directory, PlantedBug bug) {
        this.loop = loop;
        this.directory = directory;
        this.bug = bug;
        this.network = new SimulatedNetwork(loop, this);
        this.outside = new SimulatedProcess(loop, "outside");
        var usual = RaftOptions.Tuning.DEFAULT;
        this.tuning = new RaftOptions.Tuning(
                usual.electionMin(),
                usual.electionMax(),
                loop.any(List.of(Duration.ofSeconds(7), usual.snapshotInterval())),
                usual.snapshotBytes(),
                usual.retentionInterval(),
                usual.producerExpiry(),
                usual.segmentBytes(),
                loop.any(List.of(4L, 1_000_000L)),
                REPLACE_AFTER,
                0,
                RaftOptions.Waits.usual(usual.electionMax()));
    }

    EventLoop loop() {
        return loop;
    }

    PlantedBug bug() {
        return bug;
    }

    SimulatedNetwork network() {
        return network;
    }

    /** The process of clients, operators and observers. */
    SimulatedProcess outside() {
        return outside;
    }

    Clock clock() {
        InstantSource now = () -> Instant.ofEpochMilli(EPOCH_MS + loop.nowMs());
        return now.withZone(ZoneOffset.UTC);
    }

    RaftOptions options(int id, Map<Integer, String> initialVoters, int dataGroups) {
        var address = SimulatedNetwork.address(id);
        return new RaftOptions(
                id,
                address,
                address,
                ID,
                false,
                dataGroups,
                initialVoters,
                directory.resolve("node-" + id),
                3,
                1,
                tuning,
                NodeTls.NONE);
    }

    /** Starts the initial voters, one in each of these racks. */
    void form(List<String> racks) {
        var voters = IntStream.rangeClosed(1, racks.size())
                .boxed()
                .collect(Collectors.toMap(id -> id, SimulatedNetwork::address));
        racks.forEach(rack -> add(voters, rack));
    }

    /** Starts a new machine, which waits to be added. */
    SimulatedMachine add(String rack) {
        return add(Map.of(), rack);
    }

    private SimulatedMachine add(Map<Integer, String> initialVoters, String rack) {
        var machine = new SimulatedMachine(this, options(machines.size() + 1, initialVoters, FIRST_DATA_GROUPS), rack);
        machines.put(machine.id(), machine);
        machine.start();
        return machine;
    }

    SimulatedMachine machine(int id) {
        return machines.get(id);
    }

    List<SimulatedMachine> machines(Predicate<SimulatedMachine> condition) {
        return machines.values().stream().filter(condition).toList();
    }

    /** The members of the metadata group, including those that are down or lost. */
    List<SimulatedMachine> members() {
        var members = configuration(ids.metadata(), _ -> true).orElseThrow();
        return machines(machine -> members.has(machine.id()));
    }

    /** The members other than learners. */
    List<SimulatedMachine> voters() {
        var members = configuration(ids.metadata(), _ -> true).orElseThrow();
        return machines(
                machine -> members.votes(machine.id()) || members.standbys().contains(machine.id()));
    }

    /** The newest metadata that any node has applied. */
    MetadataImage metadata() {
        for (var machine : machines.values()) {
            // A majority that an interrupted recovery has restarted elects a leader with its logs as they are.
            if (machine.epoch().number() > epoch.number()
                    && machine.replica(ids.metadata())
                            .filter(RaftProtocol::leads)
                            .isPresent()) {
                epoch = machine.epoch();
            }
            long applied = machine.replica(ids.metadata())
                    .map(raft -> raft.states.lastApplied())
                    .orElse(-1L);
            if (applied > metadataIndex && machine.epoch().equals(epoch) && machine.backend() != null) {
                metadataIndex = applied;
                metadata = machine.backend().metadata();
            }
        }
        return metadata;
    }

    List<PartitionId> partitions() {
        return metadata().topicsByName().stream()
                .flatMap(TopicState::partitions)
                .toList();
    }

    /** The number of a partition's data group; empty if its topic is deleted. */
    Optional<Integer> groupOf(PartitionId partition) {
        return metadata().groupOf(partition);
    }

    String name(PartitionId partition) {
        return metadata().topic(partition.topicId()).map(TopicState::name).orElse("deleted") + "-"
                + partition.partition()
                + groupOf(partition).map(group -> " of data-" + group).orElse("");
    }

    UUID metadataGroup() {
        return ids.metadata();
    }

    UUID dataGroup(int number) {
        return dataIds.computeIfAbsent(number, ids::data);
    }

    /** The id in an epoch of the Raft group that has this one in the first, by which the simulation names it. */
    UUID id(UUID group, RecoveryEpoch in) {
        return in.number() == 0
                ? group
                : laterIds.computeIfAbsent(in, _ -> new HashMap<>()).computeIfAbsent(group, _ -> {
                    var later = new RaftGroupIds(ID, 0, in);
                    return dataIds.entrySet().stream()
                            .filter(known -> known.getValue().equals(group))
                            .map(known -> later.data(known.getKey()))
                            .findFirst()
                            .orElse(later.metadata());
                });
    }

    /** Notes that the metadata continues in an epoch, from a log that ends at this index. */
    void recovered(RecoveryEpoch next, long lastIndex) {
        count("recoveries of the metadata");
        epoch = next;
        metadataIndex = lastIndex - 1;
    }

    /** The number of members that can have a replica. */
    int hosts() {
        return (int) voters().stream()
                .filter(member -> !metadata().control().isEmptied(member.id()))
                .count();
    }

    /** The replica that leads a Raft group and reaches its majority. */
    Optional<RaftProtocol> leader(UUID group) {
        return machines.values().stream()
                .filter(SimulatedMachine::isActive)
                .flatMap(machine -> machine.replica(group).stream())
                .filter(raft -> raft.leads() && raft.leading.hasLease())
                .findFirst();
    }

    /** The configuration in the most up-to-date log of a Raft group on some machines. */
    Optional<RaftConfiguration> configuration(UUID group, Predicate<SimulatedMachine> among) {
        return machines.values().stream()
                .filter(among)
                .flatMap(machine -> machine.raftLog(group).stream())
                .filter(log -> log.configuration().index() >= 0)
                .reduce((best, next) -> next.isAheadOf(best.end()) ? next : best)
                .map(SimulatedRaftLog::configuration);
    }

    /**
     * Whether a Raft group lacks a majority without these machines, by its newest configuration or by the newest that
     * survives.
     */
    boolean lacksMajorityWithout(UUID group, Predicate<SimulatedMachine> lost) {
        return Stream.of(configuration(group, _ -> true), configuration(group, lost.negate()))
                .flatMap(Optional::stream)
                .anyMatch(members -> !members.isQuorum(id -> !lost.test(machine(id))));
    }

    /**
     * Runs a request in the process of a node and waits for it, on a thread of {@link #outside}.
     *
     * @throws TakhinException if the request does, or the node does not answer in time
     */
    <T> T call(SimulatedMachine machine, Duration timeout, Function<RaftBackend, T> request) {
        var backend = machine.backend();
        try {
            return outside.get(
                    CompletableFuture.supplyAsync(() -> request.apply(backend), machine.process()::start), timeout);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof TakhinException known
                    ? known
                    : new IllegalStateException("a request failed: " + e.getCause(), e.getCause());
        } catch (TimeoutException | InterruptedException e) {
            throw new TakhinException(AdminError.of(ErrorCode.DEADLINE, "node " + machine.id() + " does not answer")
                    .withApplied(Applied.UNKNOWN));
        }
    }

    /** Runs a history on a thread of {@link #outside}, to its end. */
    void run(Runnable history) {
        var run = CompletableFuture.runAsync(history, outside::start);
        loop.runUntil(run::isDone);
        run.join();
    }

    void count(String what) {
        counts.merge(what, 1, Integer::sum);
    }

    /** How often things have happened. */
    Map<String, Integer> counts() {
        return counts;
    }

    @Override
    public String toString() {
        return Stream.of(
                        machines.values().stream(),
                        metadata().control().placement().groups().stream()
                                .filter(group -> !group.nodes().isEmpty()),
                        Stream.ofNullable(metadata.control().placement().handoverStep()),
                        Stream.ofNullable(metadata.control().change()),
                        metadata.topicsByName().stream().map(topic -> topic.name() + " in " + topic.groups()))
                .flatMap(lines -> lines.map(String::valueOf))
                .collect(Collectors.joining("\n"));
    }

    /** Checks from now on that no start after a kill would find damage on an intact disk. */
    void watchDisks() {
        outside()
                .every(
                        Duration.ofMillis(50),
                        () -> machines(SimulatedMachine::isActive).forEach(machine -> {
                            var damage = new ArrayList<>(machine.disk().falseDamage());
                            damage.addAll(
                                    machine.disk().falseDamage(machine.backend().offlineReplicas()));
                            loop.check(
                                    damage.isEmpty(),
                                    () -> "a start of node " + machine.id() + " would report damage, or has: "
                                            + damage);
                        }));
    }
}
