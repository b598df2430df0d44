package io.takhin.daemon.cluster;

import static io.takhin.daemon.port.Records.batch;
import static io.takhin.daemon.port.Records.done;
import static io.takhin.daemon.port.Records.durable;
import static io.takhin.daemon.port.Records.valuesFrom;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.cluster.ClusterBalance;
import io.takhin.common.admin.cluster.ClusterRecover;
import io.takhin.common.admin.cluster.SnapshotCreate;
import io.takhin.common.admin.member.LeaderTransfer;
import io.takhin.common.admin.member.NodeAdd;
import io.takhin.common.admin.member.NodeDrain;
import io.takhin.common.admin.member.NodeRemove;
import io.takhin.common.admin.member.NodeSetVoters;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.cluster.apply.DataGroup;
import io.takhin.daemon.cluster.group.MetadataClient;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.metadata.DataGroupPlacement;
import io.takhin.daemon.core.metadata.DataGroupStage;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.metadata.NodeAddress;
import io.takhin.daemon.core.metadata.ReplicaTarget;
import io.takhin.daemon.core.metadata.RequestedMove;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.Appended;
import io.takhin.daemon.core.replica.DataCommand;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.NewTopic;
import io.takhin.daemon.port.Records;
import io.takhin.daemon.port.log.PartitionReplicas;
import io.takhin.daemon.port.log.PartitionStatus;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Clusters with more nodes than replicas, in one JVM. */
@Tag("long")
class PlacementIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    @TempDir
    Path directory;

    @Test
    void newNodesGetTheirShareAndEachNodeServesAllPartitions() throws Exception {
        try (var cluster = RaftCluster.start(directory, 3, 4)) {
            // Given
            var before = create(cluster, "before", 8);
            write(cluster, before, "a");

            // When
            add(cluster, 4);
            add(cluster, 5);
            var moving = CompletableFuture.runAsync(() -> awaitPlaced(cluster, before, 5), Thread::startVirtualThread);
            while (!moving.isDone()) {
                var verified = cluster.node(2).admin().verify(TIMEOUT);
                assertTrue(verified.identical(), verified::toString);
            }
            moving.get();
            var after = create(cluster, "after", 10);
            write(cluster, after, "b");
            write(cluster, before, "c");

            // Then
            for (int id = 1; id <= 5; id++) {
                for (var partition : before.partitions().toList()) {
                    awaitValues(List.of("0=a", "1=c"), cluster.node(id), partition);
                }
                for (var partition : after.partitions().toList()) {
                    awaitValues(List.of("0=b"), cluster.node(id), partition);
                    assertEquals(1L, highWatermark(cluster.node(id), partition));
                }
            }

            // When: one of the first nodes leaves
            cluster.faults().expectRemoval();
            cluster.node(2).admin().remove(new NodeRemove.Request("1", false, false), TIMEOUT);

            // Then
            awaitPlaced(cluster, after, 4);
            write(cluster, after, "d");
            for (var partition : after.partitions().toList()) {
                awaitValues(List.of("0=b", "1=d"), cluster.node(2), partition);
            }
        }
    }

    @Test
    void theOnlyDataGroupOfAClusterIsSplitUnderLoadSoThatNewNodesGetTheirShare() throws Exception {
        try (var cluster = RaftCluster.start(directory, 3, 1)) {
            // Given
            var topic = create(cluster, "orders", 12);
            write(cluster, topic, "first");
            var stop = new AtomicBoolean();
            var writers = new ArrayList<CompletableFuture<List<String>>>();
            for (var partition : topic.partitions().toList()) {
                writers.add(CompletableFuture.supplyAsync(
                        () -> writeUntil(stop, cluster, partition), Thread::startVirtualThread));
            }

            // When
            for (int id = 4; id <= 6; id++) {
                add(cluster, id);
            }
            awaitPlaced(cluster, topic, 6);
            stop.set(true);

            // Then
            var groups = new HashSet<>(
                    cluster.node(2).metadata().topic("orders").orElseThrow().groups());
            assertEquals(6, groups.size());
            for (int partition = 0; partition < topic.partitionCount(); partition++) {
                var written = writers.get(partition).get(1, TimeUnit.MINUTES);
                var read = valuesFrom(cluster.node(6), topic.partition(partition), 0).stream()
                        .map(value -> value.substring(value.indexOf('=') + 1))
                        .toList();
                assertEquals("first", read.getFirst());
                assertEquals(written, read.stream().filter(written::contains).toList(), "partition " + partition);
            }
        }
    }

    @Test
    void distributesTheReplicasOfAnExistingClusterOnRequest() throws Exception {
        try (var cluster = RaftCluster.start(directory, 3, 2)) {
            // Given
            cluster.node(2).admin().balance(new ClusterBalance.Request(false, true, null), TIMEOUT);
            add(cluster, 4);
            add(cluster, 5);

            var topic = create(cluster, "orders", 10);
            write(cluster, topic, "a");

            // When
            var planned = balance(cluster, true);
            assertEquals(List.of(1, 2, 3), replicas(cluster, topic.partition(0)));
            balance(cluster, false);
            awaitPlaced(cluster, topic, 5);

            // Then
            assertFalse(planned.moves().isEmpty());
            assertTrue(planned.dryRun());

            // When: topics request other replication factors
            var single =
                    done(cluster.node(3).createTopic(new NewTopic("single", 5, 1, Map.of()), ChangeOptions.DEFAULT));
            var five = done(cluster.node(4).createTopic(new NewTopic("five", 5, 5, Map.of()), ChangeOptions.DEFAULT));
            write(cluster, single, "b");
            write(cluster, five, "b");

            // Then
            assertEquals(
                    5,
                    single.partitions()
                            .map(each -> replicas(cluster, each))
                            .distinct()
                            .count());
            assertTrue(
                    single.partitions().allMatch(each -> replicas(cluster, each).size() == 1));
            assertTrue(
                    five.partitions().allMatch(each -> replicas(cluster, each).size() == 5));

            // Then: the leadership of a single replica has nowhere to go, and no node can be lost
            assertAdvises(
                    "takhin node drain 5 --data",
                    () -> cluster.node(2).admin().drain(new NodeDrain.Request("5", true, true, null), TIMEOUT));
            var removal = cluster.node(2).admin().remove(new NodeRemove.Request("5", false, true), TIMEOUT);
            assertEquals(
                    List.of(0, 0),
                    List.of(removal.before().tolerance(), removal.after().tolerance()));
            assertTrue(
                    String.valueOf(removal.warnings()).contains("will have only 4 of 5 replicas"), removal::toString);

            // When: a node is emptied
            var refused = assertThrows(
                    TakhinException.class,
                    () -> cluster.node(2).admin().drain(new NodeDrain.Request("5", true, false, true), TIMEOUT));
            done(cluster.node(2).delete("five", ChangeOptions.DEFAULT));

            // Then
            assertEquals(ErrorCode.REFUSED, refused.error().code());

            // When
            var to = String.valueOf(replicas(cluster, topic.partition(0)).getLast());
            cluster.node(1).admin().transfer(new LeaderTransfer.Request(to, false), TIMEOUT);
            RaftFixture.await(
                    "the retirement of the groups of the deleted topic",
                    TIMEOUT,
                    () -> cluster.nodes().values().stream()
                            .flatMap(node -> node.metadata().control().placed().stream())
                            .noneMatch(placement -> placement.replicas() == 5));
            var leaders = cluster.node(2).admin().leaders();
            var verified = cluster.node(3).admin().verify(TIMEOUT);

            // Then
            assertEquals(to, leaders.leader());
            assertEquals(
                    cluster.node(1).metadata().control().placed().size() + 1,
                    leaders.groups().size());
            assertEquals(leaders.groups().size(), verified.groups().size());
            assertTrue(verified.identical(), () -> verified.toString());
        }
    }

    @Test
    void aDataGroupThatHasLostItsMajorityContinuesWithOneNode() throws Exception {
        try (var cluster = RaftCluster.start(directory, 5, 5, withShortLease())) {
            // Given
            var topic = create(cluster, "orders", 10);
            awaitPlaced(cluster, topic, 5);
            write(cluster, topic, "a");
            var lost = onNodes4And5(cluster);
            int survivor = lost.nodes().getFirst();
            var name = "data-" + lost.group();
            var intact = Recoveries.plan(request -> cluster.node(1).admin().recover(request, TIMEOUT));
            for (var partition : topic.partitions().toList()) {
                awaitValues(List.of("0=a"), cluster.node(survivor), partition);
            }

            cluster.node(1).admin().transfer(new LeaderTransfer.Request(String.valueOf(survivor), false), TIMEOUT);
            int other = survivor == 3 ? 2 : 3;

            // When: its leader survives

            cluster.stop(4);
            cluster.stop(5);
            RaftFixture.await(
                    "no leader of " + name,
                    TIMEOUT,
                    () -> cluster.node(other)
                            .member
                            .locations()
                            .leader(lost.group())
                            .isEmpty());

            // When: a move had just begun, and a node that never saw the old members is asked
            place(cluster.node(1), lost.on(List.of(1, 2, 3)));
            cluster.stop(other);
            cluster.startNode(other);
            cluster.awaitReady();
            RaftFixture.await(
                    "the problem of " + name,
                    TIMEOUT,
                    () -> cluster.nodes().values().stream()
                            .allMatch(node -> node.groups.data(lost.group()).isPresent()
                                    && lostGroups(node).contains(name)));
            var admin = cluster.node(1).admin();
            for (boolean dryRun : List.of(true, false)) {
                assertAdvises(
                        "takhin recover", () -> admin.remove(new NodeRemove.Request("5", false, dryRun), TIMEOUT));
                assertAdvises(
                        "takhin recover", () -> admin.drain(new NodeDrain.Request("5", true, dryRun, true), TIMEOUT));
                assertAdvises(
                        "takhin recover",
                        () -> admin.transfer(new LeaderTransfer.Request(String.valueOf(survivor), dryRun), TIMEOUT));
            }
            assertEquals(List.of(), cluster.node(1).metadata().control().drained());
            assertTrue(String.valueOf(balance(cluster, true).obstacles()).contains(name + " has lost"));
            var plan = Recoveries.run(request -> admin.recover(request, TIMEOUT));

            // Then
            assertEquals(ClusterRecover.State.RECOVERED, intact.state());
            assertEquals(List.of("4", "5"), plan.lostNodes());
            assertTrue(
                    plan.groups().stream()
                            .anyMatch(group -> group.group().equals(name)
                                    && String.valueOf(survivor).equals(group.node())),
                    plan::toString);
            RaftFixture.await(
                    "a ready survivor",
                    TIMEOUT,
                    () -> cluster.node(survivor).cluster().ready());
            for (int partition = 0; partition < topic.partitionCount(); partition++) {
                if (topic.groups().get(partition) == lost.group()) {
                    var id = topic.partition(partition);
                    RaftFixture.await(
                            "a record in " + id,
                            TIMEOUT,
                            () -> cluster.node(1)
                                            .append(id, durable(batch("b")))
                                            .join()
                                    instanceof Outcome.Done<Appended>);
                    awaitValues(List.of("0=a", "1=b"), cluster.node(2), id);
                }
            }

            RaftFixture.await(
                    "three replicas of each partition",
                    TIMEOUT,
                    () -> topic.partitions()
                            .allMatch(id -> replicas(cluster, id).size() == 3));
        }
    }

    @Test
    void aSurvivorThatMissedASplitContinuesBothDataGroupsWithItsRecords() throws Exception {
        try (var cluster = RaftCluster.start(directory, 5, 5, withShortLease())) {
            // Given
            var topic = create(cluster, "orders", 10);
            awaitPlaced(cluster, topic, 5);
            cluster.node(2).admin().balance(new ClusterBalance.Request(false, true, null), TIMEOUT);
            write(cluster, topic, "a");
            var parent = onNodes4And5(cluster);
            int survivor = parent.nodes().getFirst();
            for (var partition : topic.partitions().toList()) {
                awaitValues(List.of("0=a"), cluster.node(survivor), partition);
            }
            cluster.stop(survivor);
            int child = cluster.node(4).metadata().dataGroups();
            var voters = parent.nodes().stream()
                    .map(id -> new NodeAddress(id, cluster.address(id)))
                    .toList();
            place(
                    cluster.node(4),
                    DataGroupPlacement.added(child, voters, 3, new DataGroupStage.Halving(parent.group())));
            RaftFixture.await(
                    "the end of the split",
                    TIMEOUT,
                    () -> cluster.node(4)
                                    .metadata()
                                    .topic("orders")
                                    .orElseThrow()
                                    .groups()
                                    .contains(child)
                            && !cluster.node(4).metadata().control().placement().isSplitting());
            cluster.stop(4);
            cluster.stop(5);
            var node = cluster.startNode(survivor);
            cluster.awaitReady();
            RaftFixture.await(
                    "the problem of the new group",
                    TIMEOUT,
                    () -> node.groups.data(child).isPresent()
                            && lostGroups(node).contains("data-" + child));

            // When
            Recoveries.run(request -> node.admin().recover(request, TIMEOUT));

            // Then
            write(cluster, topic, "b");
            for (var partition : topic.partitions().toList()) {
                awaitValues(List.of("0=a", "1=b"), node, partition);
            }
            RaftFixture.await(
                    "the removal of the old replica",
                    TIMEOUT,
                    () -> node.groups.data(parent.group()).isEmpty());
        }
    }

    @Test
    void aLearnerGetsTheReplicasBeforeTheVoterThatItReplacesIsEmptied() throws Exception {
        try (var cluster = RaftCluster.start(directory, 1, 1)) {
            // Given
            var topic =
                    done(cluster.node(1).createTopic(new NewTopic("orders", 1, 1, Map.of()), ChangeOptions.DEFAULT));
            done(cluster.node(1).append(topic.partition(0), durable(batch("a"))));
            var learner = cluster.startNewcomer(2);
            cluster.node(1).admin().add(new NodeAdd.Request("2", learner.raft(), true, false, false), TIMEOUT);
            cluster.awaitReady();
            cluster.faults().expectRemoval();

            // When
            cluster.node(2).admin().setVoters(new NodeSetVoters.Request(List.of("2"), false), TIMEOUT);

            // Then
            RaftFixture.await(
                    "one replica",
                    TIMEOUT,
                    () -> replicas(cluster, topic.partition(0)).equals(List.of(2)));
            awaitValues(List.of("0=a"), cluster.node(2), topic.partition(0));
        }
    }

    @Test
    void addingAVoterFailsWhileItLacksItsReplicas() throws Exception {
        try (var cluster = RaftCluster.start(directory, 1, 1)) {
            // Given: no node has room for a copy
            var topic =
                    done(cluster.node(1).createTopic(new NewTopic("orders", 1, 1, Map.of()), ChangeOptions.DEFAULT));
            done(cluster.node(1).append(topic.partition(0), durable(batch("a"))));
            cluster.freeBytes(RaftCluster.RESERVE_BYTES - 1);
            var request = new NodeAdd.Request("2", cluster.startNewcomer(2).raft(), false, false, false);

            // When
            var error = assertThrows(
                            TakhinException.class, () -> cluster.node(1).admin().add(request, Duration.ofSeconds(12)))
                    .error();

            // Then
            assertTrue(error.message().contains("does not have its replica of data-0"), error::toString);
            cluster.freeBytes(1L << 40);
            cluster.node(1).admin().add(request, TIMEOUT);
            awaitValues(List.of("0=a"), cluster.node(2), topic.partition(0));
        }
    }

    @Test
    void aNodeWhoseMetadataMayBeOutdatedAdvisesNoRecovery() throws Exception {
        try (var cluster = RaftCluster.start(directory, 5, 5)) {
            // Given
            awaitPlaced(cluster, create(cluster, "orders", 10), 5);
            // A later transfer of leadership to a node that has stopped would wait for its timeout.
            cluster.nodes().values().forEach(RaftBackend::handOver);
            List.of(1, 2, 3, 4, 5).forEach(cluster::stop);

            // When
            var alone = cluster.startNode(1);

            // Then
            assertFalse(alone.metadata().control().placed().isEmpty());
            assertFalse(alone.cluster().ready());
            assertEquals(List.of(), lostGroups(alone));
        }
    }

    @Test
    void aDataGroupThatIsBeingReplacedAcceptsNoRecordsWhenItsMajorityReturns() throws Exception {
        try (var cluster = RaftCluster.start(directory, 5, 5)) {
            // Given: the survivor stopped when the recovery had begun, and the lost nodes are back
            var topic = create(cluster, "orders", 10);
            awaitPlaced(cluster, topic, 5);
            cluster.node(2).admin().balance(new ClusterBalance.Request(false, true, null), TIMEOUT);
            write(cluster, topic, "a");
            var lost = onNodes4And5(cluster);
            int survivor = lost.nodes().getFirst();
            var partition = cluster.node(4)
                    .metadata()
                    .topic("orders")
                    .orElseThrow()
                    .partitions()
                    .filter(id -> cluster.node(4).metadata().groupOf(id).orElseThrow() == lost.group())
                    .findFirst()
                    .orElseThrow();
            awaitValues(List.of("0=a"), cluster.node(survivor), partition);
            cluster.stop(survivor);
            var metadata = new MetadataClient(cluster.node(4).groups.metadata());
            metadata.refresh(TIMEOUT);

            var next = DataGroupPlacement.added(
                    metadata.image().dataGroups(),
                    List.of(new NodeAddress(survivor, cluster.address(survivor))),
                    3,
                    new DataGroupStage.Replacing(lost.group()));
            metadata.command(new MetadataCommand.ReplaceGroup(next, 10, false, null), TIMEOUT);

            // When
            for (var node : cluster.nodes().values()) {
                done(node.refresh(TIMEOUT));
                var outcome = node.append(partition, durable(batch("lost"))).join();

                // Then
                assertTrue(outcome instanceof Outcome.Rejected<Appended>, outcome::toString);
                assertTrue(node.member.locations().of(lost.group()).leader().isEmpty());
            }

            // When: a node that does not know of the recovery yet sends an entry to a replica
            var submitted = cluster.node(4)
                    .groups
                    .data(lost.group())
                    .orElseThrow()
                    .propose(DataGroup.toBytes(
                            new DataCommand.RaiseFeatureLevel(metadata.image().featureLevel(), null)))
                    .join();

            // Then
            assertTrue(submitted.toString().contains("is being replaced"), submitted::toString);

            // When
            var node = cluster.startNode(survivor);
            cluster.awaitReady();
            write(cluster, topic, "b");

            // Then
            awaitValues(List.of("0=a", "1=b"), node, partition);
        }
    }

    @Test
    void aSoleReplicaIsRepairedBeforeTheOthersLeaveAndServesDespiteLaterDamage() throws Exception {
        try (var cluster = RaftCluster.start(directory, 4, 4)) {
            // Given
            var topic = create(cluster, "orders", 1);
            var id = topic.partition(0);
            awaitPlaced(cluster, topic, 4);
            List.of("a", "b", "c").forEach(value -> write(cluster, topic, value));
            int survivor = replicas(cluster, id).getFirst();
            var node = cluster.node(survivor);
            awaitValues(List.of("0=a", "1=b", "2=c"), node, id);
            damageSecondBatch(cluster, survivor, id);

            // When
            reassign(node, id, List.of(survivor));
            RaftFixture.await(
                    "one replica",
                    TIMEOUT,
                    () -> cluster.nodes().values().stream()
                            .allMatch(each -> each.equals(node)
                                    || each.groups.replicas().online(id).isEmpty()));

            // Then
            assertEquals(List.of("0=a", "1=b", "2=c"), valuesFrom(node, id, 0));

            // When: it is damaged again, and is to get a second replica
            damageSecondBatch(cluster, survivor, id);
            var group =
                    node.groups.data(node.metadata().groupOf(id).orElseThrow()).orElseThrow();
            reassign(node, id, List.of(survivor, survivor % 4 + 1));
            RaftFixture.await(
                    "the verification",
                    TIMEOUT,
                    () -> group.members().size() > 1
                            || node.groups
                                    .replicas()
                                    .store()
                                    .replica(id)
                                    .orElseThrow()
                                    .damage()
                                    .isPresent());

            // Then: it stays alone and serves, over several attempts at the move
            var intact = new ArrayList<>(List.of("2=c"));
            long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(3);
            do {
                assertEquals(1, group.members().size());
                done(node.append(id, durable(batch("d"))));
                intact.add((intact.size() + 2) + "=d");
                assertEquals(intact, valuesFrom(node, id, 2));
                RaftFixture.pause();
            } while (System.nanoTime() - endNanos < 0);
            assertEquals(List.of("0=a"), Records.valuesIn(done(node.read(id, Records.readAt(0)))));
            assertInstanceOf(
                    Outcome.Rejected.class, node.read(id, Records.readAt(1)).join());
        }
    }

    /** A recovery waits for the leases of the lost nodes. This lease still outlasts an election. */
    private static RaftOptions.Tuning withShortLease() {
        var tuning = RaftFixture.tuning();
        var usual = tuning.waits();
        return OtherWaits.in(
                tuning,
                new RaftOptions.Waits(
                        Duration.ofSeconds(6),
                        usual.election(),
                        usual.steadyForReplicas(),
                        usual.steadyForLeadership()));
    }

    private static void reassign(RaftBackend node, PartitionId id, List<Integer> nodes) throws Exception {
        done(node.reassign(List.of(RequestedMove.of(id, ReplicaTarget.on(nodes))), ChangeOptions.DEFAULT));
    }

    /** Takes a snapshot first, so that the batch is not applied again. */
    private static void damageSecondBatch(RaftCluster cluster, int node, PartitionId id) throws IOException {
        var _ = cluster.node(node).admin().snapshot(new SnapshotCreate.Request("", false), TIMEOUT);
        var log = cluster.directory(node).resolve("logs/" + id.topicId() + "/orders-0");
        try (var segments = Files.newDirectoryStream(log, "%020d*.log".formatted(0));
                var file = FileChannel.open(segments.iterator().next(), StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.wrap(new byte[] {85}), 2L * batch("a").remaining() - 1);
        }
    }

    private static DataGroupPlacement onNodes4And5(RaftCluster cluster) {
        return cluster.node(1).metadata().control().placed().stream()
                .filter(placement -> placement.has(4) && placement.has(5))
                .findFirst()
                .orElseThrow();
    }

    private static void place(RaftBackend node, DataGroupPlacement placement) {
        var metadata = new MetadataClient(node.groups.metadata());
        metadata.refresh(TIMEOUT);
        metadata.command(new MetadataCommand.PlaceGroups(List.of(placement)), TIMEOUT);
    }

    /** The data groups for which a node's health advises a recovery. */
    private static List<String> lostGroups(RaftBackend node) {
        return node.cluster().problems().stream()
                .filter(problem -> problem.code().equals("quorum-lost")
                        && problem.message().startsWith("data-"))
                .map(problem -> problem.message().substring(0, problem.message().indexOf(' ')))
                .toList();
    }

    private static void assertAdvises(String nextStep, Executable request) {
        var error = assertThrows(TakhinException.class, request).error();
        assertEquals(ErrorCode.REFUSED, error.code(), error::toString);
        assertTrue(String.valueOf(error.hint()).contains(nextStep), error::toString);
    }

    private static ClusterBalance.Reply balance(RaftCluster cluster, boolean dryRun) {
        return cluster.node(2).admin().balance(new ClusterBalance.Request(dryRun, false, null), TIMEOUT);
    }

    /** Appends numbers one after the other; returns those that were acknowledged. */
    private static List<String> writeUntil(AtomicBoolean stop, RaftCluster cluster, PartitionId partition) {
        var acknowledged = new ArrayList<String>();
        for (int n = 0; !stop.get(); n++) {
            var value = "v" + n;
            var outcome = cluster.node(2)
                    .append(partition, durable(batch(value)))
                    .orTimeout(1, TimeUnit.MINUTES)
                    .join();
            if (outcome instanceof Outcome.Done<Appended>) {
                acknowledged.add(value);
            }
            RaftFixture.pause();
        }
        return acknowledged;
    }

    private static TopicState create(RaftCluster cluster, String name, int partitions) throws Exception {
        return done(cluster.node(2).createTopic(new NewTopic(name, partitions, 3, Map.of()), ChangeOptions.DEFAULT));
    }

    /** A node's own replica may have the newest records a moment later than the majority. */
    private static void awaitValues(List<String> expected, RaftBackend node, PartitionId partition) {
        RaftFixture.await("records of " + partition + ": " + expected, Duration.ofSeconds(20), () -> {
            try {
                return valuesFrom(node, partition, 0).equals(expected);
            } catch (AssertionError e) {
                // The balancer may be moving the leadership.
                if (String.valueOf(e.getMessage()).contains("NOT_READY")) {
                    return false;
                }
                throw e;
            } catch (Exception e) {
                throw new AssertionError(e);
            }
        });
    }

    /** Waits while the balancer moves the leadership. */
    private static long highWatermark(RaftBackend node, PartitionId partition) {
        var found = new AtomicLong(-1);
        RaftFixture.await("a leader of " + partition, TIMEOUT, () -> {
            if (node.fetchStatus(partition).join() instanceof Outcome.Done<PartitionStatus>(var status)) {
                found.set(status.highWatermark());
            }
            return found.get() >= 0;
        });
        return found.get();
    }

    /** Appends a record to each partition, through one of two nodes, which may not have opened it yet. */
    private static void write(RaftCluster cluster, TopicState topic, String value) {
        for (var partition : topic.partitions().toList()) {
            var node = cluster.node(2 + partition.partition() % 2);
            RaftFixture.await(
                    "a record in " + partition,
                    TIMEOUT,
                    () -> node.append(partition, durable(batch(value))).join() instanceof Outcome.Done<Appended>);
        }
    }

    private static void add(RaftCluster cluster, int id) throws IOException {
        var node = cluster.startNewcomer(id);
        cluster.node(2).admin().add(new NodeAdd.Request(String.valueOf(id), node.raft(), false, false, false), TIMEOUT);
    }

    /**
     * Waits until each partition has three replicas, the nodes have about equally many data groups, and no move is in
     * progress.
     */
    private static void awaitPlaced(RaftCluster cluster, TopicState topic, int nodes) {
        RaftFixture.await("data groups on " + nodes + " nodes", TIMEOUT, () -> {
            var control = cluster.node(2).metadata().control();
            var count = new HashMap<Integer, Integer>();
            var wanted = new ArrayList<List<Integer>>();
            for (var placement : control.placed()) {
                placement.nodes().forEach(node -> count.merge(node, 1, Integer::sum));
                wanted.add(placement.nodes());
            }
            int most = count.values().stream().mapToInt(Integer::intValue).max().orElse(0);
            int least =
                    count.values().stream().mapToInt(Integer::intValue).min().orElse(0);
            return count.size() == nodes
                    && most - least <= 1
                    && count.keySet().stream().allMatch(id -> hostsOnly(cluster.node(id), count.get(id)))
                    && topic.partitions()
                            .map(partition -> replicas(cluster, partition))
                            .allMatch(replicas -> replicas.size() == 3 && wanted.contains(replicas));
        });
    }

    /** A node deletes a replica only after its move has ended. */
    private static boolean hostsOnly(RaftBackend node, int dataGroups) {
        return node.groups.data().size() == dataGroups;
    }

    private static List<Integer> replicas(RaftCluster cluster, PartitionId partition) {
        return cluster.node(2).replicas(partition) instanceof Outcome.Done<PartitionReplicas>(var found)
                ? found.replicas()
                : List.of();
    }
}
