package io.takhin.daemon.cluster.apply;

import static io.takhin.daemon.cluster.apply.PartitionHistory.PARTITION;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.takhin.common.json.RecordJson;
import io.takhin.daemon.core.replica.DataSnapshot;
import io.takhin.daemon.core.replica.LogClaims;
import io.takhin.daemon.core.replica.RecoveryNeed;
import io.takhin.daemon.port.RecordedFaults;
import io.takhin.daemon.port.log.OfflineCause;
import io.takhin.daemon.storage.Claims;
import io.takhin.raft.LogPosition;
import io.takhin.raft.apply.RaftGroupMachine;
import io.takhin.raft.snapshot.Snapshot;
import io.takhin.testing.Seeds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/**
 * One node with the real store on a disk in memory, while a partition is handed over and recovered. Each of the node's
 * data groups lags on its own, installs snapshots, leaves and returns, and the node is killed or loses power in any
 * file operation. No start finds damage, an owner's log has exactly the records of its history, the survivor of a
 * recovery keeps the last copy, and no log is left behind.
 */
@Tag("long")
class LogOwnershipTest {

    private static final int NODE = 1;
    private static final int STEPS = 120;
    private static final Logger LOGGER = (Logger) LoggerFactory.getLogger("io.takhin");

    @BeforeAll
    static void quiet() {
        LOGGER.setLevel(Level.OFF);
    }

    @AfterAll
    static void loud() {
        LOGGER.setLevel(null);
    }

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void aLogHasTheRecordsOfItsOwnerWhateverLagsOrCrashes() {
        // Given
        var seeds = Seeds.byDefault(1, 2000);
        var counts = new TreeMap<String, Integer>();

        // When
        seeds.forEach(seed -> {
            var node = new Node(new Random(new SplittableRandom(seed).nextLong()));
            try {
                node.live();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError(e + "\n" + String.join("\n", node.trace), e);
            }
            node.trace.forEach(step -> counts.merge(step.replaceAll(" \\d.*", ""), 1, Integer::sum));
        });

        // Then
        System.out.println(seeds + ": " + counts);
        assertTrue(
                seeds.count() < 100 || counts.keySet().containsAll(List.of("crash in a step", "survive", "copy fails")),
                counts::toString);
    }

    @Test
    void aPowerLossDoesNotBringBackPartsOfALogThatHasMoved() {
        for (long seed : List.of(7_042_240L, 8_013_893L)) {
            new Node(new Random(new SplittableRandom(seed).nextLong())).live();
        }
    }

    @Test
    void anEarlierGenerationDoesNotRepairALogThatALaterSnapshotNames() {
        new Node(new Random(new SplittableRandom(8_020_382).nextLong())).live();
    }

    private static final class Node {

        final List<String> trace = new ArrayList<>();
        private final Random random;
        private final PartitionHistory world = new PartitionHistory();
        private final SimulatedDisk disk;
        private final Map<Integer, Replica> hosted = new TreeMap<>();
        private SimulatedDisk.Mount mount;
        private Replicas replicas;
        private long nanos;

        /** Whether this node is the survivor of a recovery whose handover has not ended, and so has the last copy. */
        private boolean isAlone;

        private boolean hasMoved;

        Node(Random random) {
            this.random = random;
            this.disk = new SimulatedDisk(Claims.CLUSTER, random);
        }

        void live() {
            hosted.put(0, new Replica(world.current()));
            start();
            for (int n = 0; n < STEPS; n++) {
                try {
                    step();
                } catch (SimulatedDisk.PowerLoss e) {
                    trace.add("crash in a step");
                    start();
                }
                check();
            }
            converge();
        }

        private void step() {
            nanos += 5_000_000_000L;
            int what = random.nextInt(100);
            var group = world.groups.get(Math.max(0, world.groups.size() - 1 - random.nextInt(3)));
            var replica = hosted.get(group.number);
            if (what < 25) {
                if (!isAlone) {
                    change(what);
                }
            } else if (what < 30) {
                trace.add("crash");
                crash();
                start();
            } else if (what < 38) {
                disk.crashSoon();
            } else if (what < 45) {
                trace.add("sweep");
                hasMoved = !isAlone && random.nextBoolean();
                sweep();
            } else if (replica == null) {
                join(group);
            } else {
                replica.step(what - 45);
            }
        }

        private void change(int what) {
            var replica = hosted.get(world.current().number);
            if (what < 19) {
                world.append();
            } else if (what < 20) {
                trace.add("add again");
                world.addAgain();
            } else if (what < 23) {
                trace.add("split " + world.groups.size());
                world.split();
            } else if (random.nextBoolean()) {
                trace.add("recover elsewhere " + world.groups.size());
                var images = world.current().images;
                world.recover(images.get(random.nextInt(images.size())), NODE + 1);
            } else if (replica != null
                    && replica.applied >= 0
                    && !replica.installs
                    && replicas.noneOffline()
                    && replica.save()) {
                trace.add("survive " + world.groups.size());
                replica.isSealed = true;
                world.recover(replica.machine.image(), NODE);
                isAlone = true;
                hasMoved = false;
                join(world.current());
            }
        }

        private void join(PartitionHistory.Group group) {
            trace.add("join " + group.number);
            hosted.put(group.number, new Replica(group));
            hosted.get(group.number).start();
        }

        private void sweep() {
            try {
                replicas.sweep();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            mount.maintain();
        }

        private void crash() {
            mount.end();
            if (random.nextBoolean()) {
                trace.add("power loss");
                disk.lose();
            }
        }

        private void start() {
            mount = disk.new Mount(() -> nanos, () -> {}, this::crash);
            replicas = new Replicas(mount.logs(), Claims.CLUSTER, NODE, () -> 0, _ -> true);
            mount.offlineIf(replicas::isOffline);
            hosted.values().forEach(Replica::start);
            assertDoesNotThrow(() -> {
                replicas.open((_, _) -> {});
                replicas.store().follow(_ -> isAlone ? RecoveryNeed.KEPT : RecoveryNeed.SPARE);
                replicas.follow(_ -> hasMoved ? LogClaims.Listing.MOVED : LogClaims.Listing.EXPECTED);
                replicas.sweepLeftovers();
            });
        }

        private void check() {
            assertEquals(
                    List.of(),
                    replicas.offline().list().stream()
                            .filter(log -> log.cause() == OfflineCause.DAMAGED)
                            .toList());
            for (var replica : hosted.values()) {
                var image = replica.machine.image();
                if (image.has(PARTITION)
                        && !replica.installs
                        && replicas.owns(image, PARTITION)
                        && !replicas.isOffline(PARTITION)) {
                    int end = (int) image.partition(PARTITION).endOffset();
                    assertEquals(end, replicas.log(PARTITION).endOffset(), () -> "the end for data-" + image.group());
                    var stored = disk.log(PARTITION).batches().stream()
                            .limit(end)
                            .map(batch -> ByteBuffer.wrap(batch.bytes()))
                            .toList();
                    assertEquals(
                            replica.group.batches.subList(0, end),
                            stored,
                            () -> "the records of data-" + image.group());
                }
            }
        }

        /** Without further faults, the newest data group gets all records, and takes the log with it when it leaves. */
        private void converge() {
            trace.add("converge");
            disk.setFailing(false);
            if (!hosted.containsKey(world.current().number)) {
                join(world.current());
            }
            var replica = hosted.get(world.current().number);
            while (replica.applied < replica.group.entries.size() - 1) {
                replica.apply();
            }
            replica.machine.recover(replica);
            assertEquals(List.of(), replicas.offline().list());
            assertTrue(replicas.owns(replica.machine.image(), PARTITION));
            check();
            List.copyOf(hosted.values()).forEach(Replica::leave);
            hasMoved = true;
            sweep();
            assertFalse(disk.has(PARTITION), "a log is left behind");
        }

        private final class Replica implements RaftGroupMachine.History {

            final PartitionHistory.Group group;
            DataGroup machine;
            int applied;
            boolean installs;

            /** Whether a recovery has taken its state, so that it applies nothing more. */
            boolean isSealed;

            private Optional<Snapshot> snapshot = Optional.empty();

            Replica(PartitionHistory.Group group) {
                this.group = group;
            }

            void start() {
                machine = new DataGroup(group.number, replicas, new Signals(), new RecordedFaults());
                snapshot.ifPresent(newest -> machine.load(newest.at().index(), newest.body()));
                applied = snapshot.map(newest -> (int) newest.at().index()).orElse(-1);
                installs = false;
            }

            void step(int what) {
                if (what < 28) {
                    for (int left = 1 + random.nextInt(4); left > 0; left--) {
                        apply();
                    }
                } else if (what < 39) {
                    if (!installs
                            && applied >= 0
                            && (machine.isWhole() || (!isAlone && random.nextBoolean()))
                            && save()
                            && group.equals(world.current())) {
                        isAlone = false;
                    }
                } else if (what < 46) {
                    trace.add("repair " + group.number);
                    if (!installs) {
                        machine.recover(this);
                    }
                } else if (!isAlone && what < 52) {
                    install();
                } else if (!isAlone) {
                    leave();
                }
            }

            void apply() {
                if (!isSealed && applied < group.entries.size() - 1) {
                    trace.add("apply " + group.number + "/" + (applied + 1));
                    machine.abandonInstall();
                    installs = false;
                    machine.apply(1, ++applied, ByteBuffer.wrap(SampleEntries.bytes(group.entries.get(applied))));
                }
            }

            boolean save() {
                trace.add("snapshot " + group.number);
                var captured = machine.capture();
                try {
                    captured.flush();
                    snapshot = Optional.of(new Snapshot(new LogPosition(1, applied), captured.body()));
                    captured.durable();
                    return true;
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }

            private void install() {
                int index = group.entries.size() - 1;
                if (isSealed || index <= applied) {
                    return;
                }
                trace.add("install " + group.number + "/" + index);
                installs = true;
                try {
                    machine.install(index, RecordJson.toBytes(DataSnapshot.of(group.image())), query -> {
                        if (random.nextInt(15) == 0) {
                            throw new IOException("unreachable");
                        }
                        return group.answer(query);
                    });
                } catch (IOException e) {
                    trace.add("copy fails");
                    return;
                }
                installs = false;
                applied = index;
                var _ = save();
            }

            void leave() {
                trace.add("leave " + group.number);
                hosted.remove(group.number);
                replicas.leave(machine.image());
            }

            @Override
            public Optional<Snapshot> snapshot() {
                return snapshot;
            }

            @Override
            public long applied() {
                return applied;
            }

            @Override
            public Optional<RaftGroupMachine.Entry> entry(long index) {
                return Optional.of(new RaftGroupMachine.Entry(
                        1, ByteBuffer.wrap(SampleEntries.bytes(group.entries.get((int) index)))));
            }

            @Override
            public List<RaftGroupMachine.Source> peers() {
                return isAlone ? List.of() : List.of(group::answer);
            }

            @Override
            public void exclusively(RaftGroupMachine.Step step) throws IOException {
                step.run();
            }
        }
    }
}
