package io.takhin.daemon.cluster.placement;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.cluster.apply.DataGroup;
import io.takhin.daemon.cluster.apply.MetadataGroup;
import io.takhin.daemon.cluster.placement.SimulatedRaftGroup.Entry;
import io.takhin.daemon.core.FeatureLevel;
import io.takhin.daemon.core.metadata.DataGroupSeed;
import io.takhin.daemon.core.metadata.Decision;
import io.takhin.daemon.core.metadata.Membership;
import io.takhin.daemon.core.metadata.MembershipChange;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.metadata.MetadataEvent;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.MetadataMachine;
import io.takhin.daemon.core.metadata.NodeAddress;
import io.takhin.daemon.core.metadata.Regrouping;
import io.takhin.daemon.core.metadata.TopicDistribution;
import io.takhin.daemon.core.placement.DataGroupState;
import io.takhin.daemon.core.placement.MemberSteps;
import io.takhin.daemon.core.placement.PlacementMove;
import io.takhin.daemon.core.placement.PlacementNode;
import io.takhin.daemon.core.placement.PlacementPlanner;
import io.takhin.daemon.core.placement.Voters;
import io.takhin.daemon.core.replica.CommandReply;
import io.takhin.daemon.core.replica.DataCommand;
import io.takhin.daemon.core.replica.DataGroupImage;
import io.takhin.daemon.core.replica.DataMachine;
import io.takhin.daemon.core.replica.DataSnapshot;
import io.takhin.daemon.core.replica.TopicUpdates;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A cluster on virtual time, and the code under test in it: {@link PlacementPlanner}, {@link MetadataMachine},
 * {@link Regrouper}, {@link MemberSteps}, {@link TopicUpdates} and {@link DataMachine}. Raft is a model; the metadata
 * group is always available. Plans and commands arrive late and twice, and reports are outdated. One thread does all,
 * in an order that follows from the seed.
 */
final class SimulatedPlacement implements Regrouper.DataGroups {

    private static final int FIRST_GROUPS = 3;
    private static final int ANSWER_TICKS = 12;
    private static final List<Long> TICKS_MS = List.of(100L, 100L, 500L, 2_000L, 30_000L, 300_000L);

    /** What the nodes know of a data group from its leader; {@code voters} are committed, null before a report. */
    record Reported(boolean hasLeader, int term, @Nullable Voters voters) {}

    private final Random random;
    private final PlantedBug bug;
    private final Map<Integer, SimulatedHost> hosts = new TreeMap<>();
    private final List<SimulatedHost> voters = new ArrayList<>();
    private final List<SimulatedRaftGroup> groups = new ArrayList<>();
    private final Map<Integer, Reported> reports = new HashMap<>();
    private final List<Runnable> delayed = new ArrayList<>();
    private final Map<String, Integer> counts = new TreeMap<>();
    private final SimulatedProducers producers = new SimulatedProducers(this);
    private MetadataGroup.At metadata = new MetadataGroup.At(0, MetadataImage.EMPTY);
    private int[] partitions = {};
    private long nowMs = 1;

    /** Whether the present regrouping loses topic updates. If all did, one of fifty topics would hardly ever end. */
    private boolean lossy;

    /** Three nodes, which have all data groups. */
    SimulatedPlacement(long seed, PlantedBug bug, IntFunction<String> racks) {
        this.random = new Random(seed);
        this.bug = bug;
        decide(new MetadataCommand.FormatCluster("Fh3kS9vQTl2bXn0w", FIRST_GROUPS));
        decide(new MetadataCommand.RaiseFeatureLevel(FeatureLevel.NEWEST, null));
        decide(new MetadataCommand.Balance(true, List.of(1, 2, 3)));
        for (int id = 1; id <= 3; id++) {
            hosts.put(id, new SimulatedHost(id, racks.apply(id), this));
            voters.add(host(id));
        }
        var seedOfAll = new DataGroupSeed(membership().voters(), 1);
        for (int number = 0; number < FIRST_GROUPS; number++) {
            var first = first(number, seedOfAll);
            groups.add(new SimulatedRaftGroup(number, first, this));
            voters.forEach(host -> host.open(first.image().group(), first));
        }
    }

    static Entry first(int group, DataGroupSeed seed) {
        var ids = seed.voters().stream().map(NodeAddress::id).toList();
        return new Entry(seed.term(), 0, DataGroupImage.empty(group), new Voters(0, ids));
    }

    Random random() {
        return random;
    }

    PlantedBug bug() {
        return bug;
    }

    long nowMs() {
        return nowMs;
    }

    MetadataGroup.At metadata() {
        return metadata;
    }

    MetadataImage image() {
        return metadata.image();
    }

    SimulatedHost host(int id) {
        return hosts.get(id);
    }

    /** The voters. */
    List<SimulatedHost> hosts() {
        return voters;
    }

    SimulatedRaftGroup group(int number) {
        return groups.get(number);
    }

    SimulatedProducers producers() {
        return producers;
    }

    Reported reported(int group) {
        return reports.getOrDefault(group, new Reported(false, -1, null));
    }

    /** Partitions grow for a year, those of some groups faster than others. */
    long sizeBytes(int group) {
        return partitions[group] * Math.min(nowMs / 200, 150_000_000L) * (2 + group % 3) / 3;
    }

    void count(String what) {
        counts.merge(what, 1, Integer::sum);
    }

    /** How often things have happened. */
    Map<String, Integer> counts() {
        return counts;
    }

    /** Commits a command; returns whether it was accepted. */
    boolean decide(MetadataCommand command) {
        if (!(MetadataMachine.decide(image(), command) instanceof Decision.Accepted(var events))) {
            return false;
        }
        metadata = new MetadataGroup.At(metadata.index() + 1, image().with(events));
        if (!events.stream().allMatch(MetadataEvent.ControlReplaced.class::isInstance)) {
            partitions = TopicDistribution.partitionsByGroup(image());
        }
        for (var added : image().control().placement().groups()) {
            if (added.group() == groups.size()) {
                groups.add(new SimulatedRaftGroup(added.group(), first(added.group(), added.seed()), this));
            }
        }
        return true;
    }

    private Membership membership() {
        return new Membership(voters.stream().map(SimulatedHost::address).toList(), List.of());
    }

    void addVoter(IntFunction<String> racks) {
        int id = hosts.size() + 1;
        var before = membership();
        hosts.put(id, new SimulatedHost(id, racks.apply(id), this));
        voters.add(host(id));
        var change = new MembershipChange("c" + id, "add", List.of(membership()), 0, before, before, false, 0);
        assertTrue(
                decide(new MetadataCommand.StartChange(change, image().control().last())));
        assertTrue(decide(new MetadataCommand.AdvanceChange(change.id(), 0, false)));
    }

    /** The view of the metadata leader. */
    PlacementPlanner planner() {
        var control = image().control();
        var nodes = voters.stream().map(host -> host.view(control)).toList();
        return new PlacementPlanner(image(), nodes, number -> {
            var known = reported(number);
            var members =
                    known.voters == null ? control.placed(number).orElseThrow().nodes() : known.voters.nodes();
            int term = bug == PlantedBug.TERMS_UNKNOWN && known.term > 0 ? 1 : known.term;
            return new DataGroupState(known.hasLeader, term, members, sizeBytes(number));
        });
    }

    /** Lets the metadata leader take one step, and some time pass. */
    void step() {
        var planner = planner();
        var moves = planner.nextMoves().stream().map(PlacementMove::after).toList();
        if (!moves.isEmpty()) {
            unreliably(() -> decide(new MetadataCommand.PlaceGroups(moves)));
        }
        planner.nextSplit().ifPresent(command -> unreliably(() -> decide(command)));
        var regrouping = image().control().placement().regrouping();
        if (regrouping != null) {
            regroup(regrouping);
        }
        tick(TICKS_MS.get(random.nextInt(TICKS_MS.size())));
    }

    private void regroup(Regrouping regrouping) {
        producers.prefer(regrouping.partitions());
        lossy = random.nextBoolean();
        try {
            var end = new Regrouper(this).run(regrouping, image(), metadata.index());
            unreliably(() -> decide(end));
            count("regroupings");
        } catch (IOException e) {
            count("interrupted regroupings");
        }
    }

    /** Does something now, later, or both, as a leader that is paused or replaced would. */
    private void unreliably(Runnable action) {
        if (random.nextInt(10) > 0) {
            action.run();
        }
        if (random.nextInt(5) == 0) {
            delayed.add(action);
        }
    }

    /** Lets time pass, in which nodes, groups and producers work. */
    void tick(long ms) {
        nowMs += ms;
        boolean all = ms > 1000;
        if (!delayed.isEmpty() && random.nextInt(8) == 0) {
            delayed.remove(random.nextInt(delayed.size())).run();
        }
        voters.stream().filter(SimulatedHost::isUp).forEach(host -> host.work(random, all));
        producers.send();
        for (var group : groups) {
            boolean ended = image().control()
                    .placed(group.number)
                    .filter(known -> known.nodes().isEmpty())
                    .isPresent();
            if (!ended) {
                group.progress(random);
                if (all || random.nextBoolean()) {
                    report(group);
                }
            }
        }
        producers.check();
    }

    private void report(SimulatedRaftGroup group) {
        var known = reported(group.number);
        reports.put(
                group.number,
                group.leader().isPresent() && group.committed().term() == group.term()
                        ? new Reported(
                                true,
                                Math.toIntExact(group.term()),
                                group.committed().voters())
                        : new Reported(false, known.term, known.voters));
    }

    @Override
    public CommandReply command(int group, DataCommand command) throws IOException {
        if (bug == PlantedBug.RELEASE_IGNORED && command instanceof DataCommand.Release(var released)) {
            var states = DataSnapshot.partitions(group(group).committed().image(), released);
            return new CommandReply(null, null, 0, 0, states);
        }
        var answer = new AtomicReference<CommandReply>();
        var bytes = DataGroup.toBytes(command);
        Runnable send =
                () -> group(group).propose(bytes, reply -> answer.set(((DataMachine.Reply.Command) reply).reply()));
        if (lossy || !(command instanceof DataCommand.PlaceTopic)) {
            unreliably(send);
        } else {
            send.run();
        }
        for (int n = 0; n < ANSWER_TICKS && answer.get() == null; n++) {
            tick(10);
        }
        return Optional.ofNullable(answer.get()).orElseThrow(() -> new IOException("no answer"));
    }

    /** What snapshots are for is simulated with disks, by {@code ReplicaSimulationTest}. */
    @Override
    public void awaitSnapshot(int group, long index) {}

    @Override
    public DataGroupImage remainder(int group, int node) throws IOException {
        if (!host(node).isUp()) {
            throw new IOException("node " + node + " is unreachable");
        }
        return host(node).replica(group).last.image();
    }

    /** Whether every data group has the members of its placement, and nothing is planned. */
    boolean isQuiet() {
        var control = image().control();
        boolean settled = delayed.isEmpty()
                && control.placed().stream()
                        .allMatch(placement -> placement.parent() == null
                                && reported(placement.group()).hasLeader
                                && reported(placement.group()).voters.nodes().equals(placement.nodes())
                                && group(placement.group())
                                        .last()
                                        .voters()
                                        .nodes()
                                        .equals(placement.nodes()))
                && voters.stream()
                        .filter(SimulatedHost::isUp)
                        .allMatch(host -> host.view(control).state() != PlacementNode.State.STARTING
                                && host.groups().stream()
                                        .allMatch(group -> control.placed(group)
                                                .orElseThrow()
                                                .has(host.id())));
        return settled
                && planner().nextMoves().isEmpty()
                && planner().nextSplit().isEmpty();
    }

    @Override
    public String toString() {
        return "day " + Duration.ofMillis(nowMs).toDays() + "\n" + voters + "\n" + groups + "\n"
                + image().control().placement();
    }
}
