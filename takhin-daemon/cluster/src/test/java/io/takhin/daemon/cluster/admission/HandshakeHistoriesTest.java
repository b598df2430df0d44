package io.takhin.daemon.cluster.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.json.RecordJson;
import io.takhin.common.net.NodeTls;
import io.takhin.daemon.cluster.RaftOptions;
import io.takhin.daemon.cluster.apply.ReplicaQuery;
import io.takhin.daemon.cluster.node.ClusterIds;
import io.takhin.daemon.cluster.node.NodeIdentity;
import io.takhin.daemon.cluster.status.NodeStatus;
import io.takhin.daemon.port.ClusterView;
import io.takhin.daemon.port.NodeCondition;
import io.takhin.daemon.port.RecordedFaults;
import io.takhin.raft.RaftMember;
import io.takhin.raft.peer.PeerIdentity;
import io.takhin.raft.peer.PeerMessage;
import io.takhin.raft.peer.RecoveryEpoch;
import io.takhin.testing.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Random histories in which machines are replaced, removed, restarted, wiped and lost, and any of them calls a member.
 * Members never refuse or stop each other; a replaced machine stops when it calls a member that has met its successor;
 * an image of a member stops when it calls one that knows of later entries; and a second founding stops when a member
 * calls it.
 */
class HandshakeHistoriesTest {

    private static final Instant FOUNDED = Instant.parse("2030-01-01T00:00:00Z");
    private static final String CLUSTER = ClusterIds.draw(FOUNDED);
    private static final List<String> VOTERS = List.of("1@a:1", "2@b:1", "3@c:1");
    private static final int IDS = 5;
    private static final int STEPS = 40;

    @TempDir
    private Path directory;

    private final TreeMap<Integer, Machine> members = new TreeMap<>();
    private final List<Machine> former = new ArrayList<>();
    private Random random;
    private RecoveryEpoch epoch;
    private long logIndex;
    private int machines;

    private final class Machine {

        final RaftOptions options;
        final Set<Machine> met = new HashSet<>();
        KnownIncarnations incarnations;
        PeerRegistry registry;
        long lastEntry;

        Machine(int id) {
            var address = "machine-" + ++machines + ":7000";
            options = new RaftOptions(
                    id,
                    address,
                    address,
                    "",
                    false,
                    0,
                    Map.of(),
                    directory.resolve("machine-" + machines),
                    3,
                    1,
                    RaftOptions.Tuning.DEFAULT,
                    NodeTls.NONE);
        }

        int id() {
            return options.nodeId();
        }

        Machine found(String clusterId) throws IOException {
            NodeIdentity.fresh(id(), clusterId, 1, VOTERS, NodeIdentity.Stage.FORMED)
                    .write(options.directory());
            return start();
        }

        Machine start() throws IOException {
            var identity = NodeIdentity.of(options.directory()).orElseThrow();
            incarnations = new KnownIncarnations(options.directory(), identity.initialVoters());
            registry = new PeerRegistry(identity, options, incarnations, () -> FOUNDED, new RecordedFaults());
            registry.logs(() -> Map.of("data-0", lastEntry), List::of, () -> false);
            return this;
        }

        /** Does the handshake as a connection does, and returns the refusal of either side. */
        String call(Machine other) {
            var refusal = other.registry.checkCaller(registry.self(), other.id());
            if (!refusal.isEmpty()) {
                registry.refused(other.registry.self(), refusal);
                return refusal;
            }
            return registry.checkAnswer(other.registry.self(), new RaftMember(other.id(), other.options.raft()));
        }

        boolean hasStopped() {
            return RemovedMark.isIn(options.directory());
        }
    }

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void onlyTheMachineThatIsNoMemberStops() {
        Seeds.byDefault(1, 25).forEach(seed -> {
            // Given
            random = new Random(seed);
            members.clear();
            former.clear();
            epoch = RecoveryEpoch.FIRST;
            logIndex = 0;
            for (int id = 1; id <= VOTERS.size(); id++) {
                members.put(id, new Machine(id).found(CLUSTER));
            }

            for (int step = 0; step < STEPS; step++) {
                // When
                change(any(members.values()));

                // Then
                var one = any(members.values());
                var other = any(members.values());
                assertEquals("", one.call(other));
                other.met.add(one);
                assertTrue(members.values().stream().noneMatch(Machine::hasStopped));
            }
        });
    }

    private void change(Machine member) throws IOException {
        int id = 1 + random.nextInt(IDS);
        switch (random.nextInt(13)) {
            case 0, 1, 2 -> add(id);
            case 3 -> member.start();
            case 4 -> recover(member);
            case 5 -> {
                if (id != member.id()) {
                    remove(id);
                }
                member.incarnations.forget(known -> !members.containsKey(known));
            }
            case 6 -> {
                var younger = new Machine(id).found(ClusterIds.draw(FOUNDED.plusSeconds(machines)));
                assertNotEquals("", younger.call(member));
                assertNotEquals("", member.call(younger));
                assertTrue(younger.hasStopped());
            }
            case 7, 8 -> startImage(any(members.values()), member);
            case 9 -> catchUpDuringHandshake(any(members.values()), member);
            default -> returnTo(member);
        }
    }

    /** The machine may first have waited as an initial voter, and admitted another one whose volume was missing. */
    private void add(int id) throws IOException {
        remove(id);
        var machine = new Machine(id);
        if (random.nextBoolean()) {
            new KnownIncarnations(machine.options.directory(), VOTERS)
                    .admit(new ReplicaQuery.Admit(
                            KnownIncarnations.keyOf(VOTERS), 1 + random.nextInt(VOTERS.size()), "temporary"));
        }
        logIndex += 1 + random.nextInt(100);
        var join = ByteBuffer.wrap(RecordJson.toBytes(new ReplicaQuery.Join(CLUSTER, id, epoch, logIndex)));
        var status = NodeStatus.joining(new ClusterView.Node(id, "", "", "", true, true), "", NodeCondition.STARTING);
        new JoinListener(machine.options, () -> status)
                .answer(new PeerMessage(PeerMessage.Kind.QUERY, JoinListener.GROUP, join), PeerIdentity.joining(0, ""))
                .join();
        members.put(id, machine.start());
    }

    private void remove(int id) {
        Optional.ofNullable(members.remove(id)).ifPresent(former::add);
    }

    /** The survivor may lack any number of entries. */
    private void recover(Machine survivor) throws IOException {
        List.copyOf(members.keySet()).stream().filter(id -> id != survivor.id()).forEach(this::remove);
        epoch = new RecoveryEpoch(epoch.number() + 1, List.of(survivor.id()));
        logIndex = random.nextLong(logIndex + 1);
        survivor.registry.store(identity -> identity.recovering(epoch, null).withLeader());
        survivor.start();
    }

    /** The original may still be connected, as after a move to another machine. */
    private void startImage(Machine original, Machine witness) throws IOException {
        if (original == witness) {
            return;
        }
        var image = new Machine(original.id());
        NodeIdentity.of(original.options.directory()).orElseThrow().write(image.options.directory());
        image.lastEntry = random.nextLong(original.lastEntry + 1);
        original.lastEntry++;
        assertEquals("", original.call(witness));
        var process = original.registry.self();
        witness.registry.statusReceived(PeerRegistryTest.status(process, original.lastEntry));
        witness.registry.connected(process);
        boolean runs = random.nextBoolean();
        if (!runs) {
            witness.registry.disconnected(process);
        }
        image.start().call(witness);
        assertTrue(image.hasStopped());
        if (runs) {
            witness.registry.disconnected(process);
        }
    }

    /** The witness learns of new entries of a restarted node before it reads that node's greeting. */
    private void catchUpDuringHandshake(Machine restarted, Machine witness) throws IOException {
        if (restarted == witness) {
            return;
        }
        assertEquals("", restarted.call(witness));
        var before = restarted.registry.self();
        var greeting = restarted.start().registry.self();
        witness.registry.statusReceived(PeerRegistryTest.status(before, ++restarted.lastEntry));
        var refusal = witness.registry.checkCaller(greeting, witness.id());
        assertNotEquals("", refusal);
        restarted.registry.refused(witness.registry.self(), refusal);
    }

    private void returnTo(Machine member) throws IOException {
        if (!former.isEmpty()) {
            var machine = any(former).start();
            machine.call(member);
            assertTrue(machine.hasStopped() || !member.met.contains(members.get(machine.id())));
            former.removeIf(Machine::hasStopped);
        }
    }

    private Machine any(Collection<Machine> some) {
        return List.copyOf(some).get(random.nextInt(some.size()));
    }
}
