package io.takhin.daemon.cluster.apply;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.json.RecordJson;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.FeatureLevel;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection.Reason;
import io.takhin.daemon.core.metadata.HandoverStep;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.AppendEntry;
import io.takhin.daemon.core.replica.AppendOrigin;
import io.takhin.daemon.core.replica.AppendReply;
import io.takhin.daemon.core.replica.Appended;
import io.takhin.daemon.core.replica.DataCommand;
import io.takhin.daemon.core.replica.DataMachine;
import io.takhin.daemon.core.replica.DataSnapshot;
import io.takhin.daemon.port.RecordedFaults;
import io.takhin.daemon.port.Records;
import io.takhin.daemon.port.log.DamagedLogException;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.ReadRequest;
import io.takhin.daemon.storage.KafkaReplicaStore;
import io.takhin.daemon.storage.OpenLog;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import io.takhin.daemon.storage.config.StorageOptions;
import io.takhin.daemon.storage.verify.PartitionDirectory;
import io.takhin.raft.LogPosition;
import io.takhin.raft.apply.RaftGroupMachine;
import io.takhin.raft.snapshot.Snapshot;
import io.takhin.raft.snapshot.SnapshotDirectory;
import io.takhin.raft.snapshot.Snapshotter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A failed partition log affects neither its group nor the node and other partitions. */
class ReplicaRecoveryTest {

    private static final TopicState TOPIC =
            new TopicState(new TopicId(1, 2), "orders", List.of(0, 0), 3, new TreeMap<>(), 5, null);
    private static final PartitionId BROKEN = TOPIC.partition(0);
    private static final PartitionId GOOD = TOPIC.partition(1);

    private static final TopicState COMPACTED = TOPIC.withConfigs(Map.of("cleanup.policy", "compact"));

    @TempDir
    Path directory;

    private final RecordedFaults faults = new RecordedFaults();
    private final List<Node> nodes = new ArrayList<>();

    @AfterEach
    void close() throws IOException {
        for (var node : nodes) {
            node.store.close();
        }
    }

    /** A replica of a group with the Raft log that it has applied. */
    private final class Node implements RaftGroupMachine.History {
        private final KafkaReplicaStore store;
        private final FailingLogs logs = new FailingLogs();
        private final Replicas replicas;
        private final DataGroup group;
        private final List<ByteBuffer> log = new ArrayList<>();
        private Optional<Snapshot> snapshot;
        private long logStart;
        private List<RaftGroupMachine.Source> peers = List.of();

        private Node(String name) throws IOException {
            this(name, Optional.empty());
        }

        /** Starts from a snapshot. */
        private Node(String name, Optional<Snapshot> newest) throws IOException {
            this(name, 0, newest);
        }

        private Node(String name, int number, Optional<Snapshot> newest) throws IOException {
            snapshot = newest;
            store = new KafkaReplicaStore(
                    StorageOptions.in(directory.resolve(name)), new KafkaTopicConfigRules(Map.of()));
            replicas = new Replicas(logs.of(store));
            replicas.open(
                    newest.stream().map(one -> DataGroup.imageOf(one.body())).toList(), (_, _) -> {});
            group = new DataGroup(number, replicas, new Signals(), faults);
            newest.ifPresent(one -> group.load(one.at().index(), one.body()));
            nodes.add(this);
        }

        private byte[] apply(ByteBuffer entry) {
            log.add(entry);
            return group.apply(3, log.size() - 1, entry.duplicate());
        }

        private Outcome<Appended> append(PartitionId partition, ByteBuffer batch) {
            var entry = new AppendEntry(1000, List.of(new AppendEntry.Item(partition, AppendOrigin.CLIENT, batch)));
            return AppendReply.read(ByteBuffer.wrap(apply(entry.toBytes())), 1).getFirst();
        }

        private void writeSnapshot() throws IOException {
            var captured = group.capture();
            captured.flush();
            snapshot = Optional.of(new Snapshot(new LogPosition(3, applied()), captured.body()));
            captured.durable();
        }

        private long end(PartitionId partition) {
            return replicas.online(partition).orElseThrow().endOffset();
        }

        @Override
        public Optional<Snapshot> snapshot() {
            return snapshot;
        }

        @Override
        public void amend(Snapshot amended) {
            snapshot = Optional.of(amended);
        }

        @Override
        public long applied() {
            return log.size() - 1L;
        }

        @Override
        public Optional<RaftGroupMachine.Entry> entry(long index) throws IOException {
            if (index < logStart) {
                throw new IOException("the Raft log no longer has entry " + index);
            }
            return Optional.of(
                    new RaftGroupMachine.Entry(3, log.get((int) index).duplicate()));
        }

        @Override
        public List<RaftGroupMachine.Source> peers() {
            return peers;
        }

        @Override
        public void exclusively(RaftGroupMachine.Step step) throws IOException {
            step.run();
        }
    }

    private Node node(String name) throws IOException {
        var node = new Node(name);
        node.apply(DataGroup.toBytes(new DataCommand.PlaceTopic(TOPIC, 7)));
        return node;
    }

    /** A node at the newest feature level. */
    private Node node(String name, TopicState topic) throws IOException {
        var node = new Node(name);
        node.apply(DataGroup.toBytes(new DataCommand.RaiseFeatureLevel(FeatureLevel.NEWEST, null)));
        node.apply(DataGroup.toBytes(new DataCommand.PlaceTopic(topic, 7)));
        return node;
    }

    @Test
    void aSnapshotFailsIfALogGoesOfflineMeanwhileButNotIfOneStaysOffline() throws IOException {
        // Given
        var node = node("a");
        var before = node.group.capture();
        node.logs.fail(BROKEN);
        node.append(BROKEN, Records.batch("one"));
        var after = node.group.capture();

        // When
        node.group.recover(node);

        // Then
        assertThrows(IOException.class, before::flush);
        assertDoesNotThrow(after::flush);
    }

    @Test
    void aShutdownIsNotCleanWhileALogHasNotBeenRecovered() throws IOException {
        // Given
        var node = damaged(TOPIC).getFirst();

        // When
        node.store.close();
        nodes.remove(node);

        // Then
        assertFalse(Files.exists(directory.resolve("a/.clean")));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDamagedLogIsNotTruncatedByTheNextStart(boolean repairFailed) throws IOException {
        // Given
        var both = damaged(TOPIC);
        var node = both.getFirst();
        var before = Files.readAllBytes(segment("a"));
        node.peers = repairFailed ? List.of(withDamagedRecords(both.getLast())) : List.of();
        node.group.recover(node);

        // When
        node.store.close();
        nodes.remove(node);
        Files.deleteIfExists(directory.resolve("a/.clean"));
        var restarted = new Node("a", node.snapshot);

        // Then: the records after the snapshot may be removed, because the Raft log has them
        assertTrue(restarted.replicas.isOffline(BROKEN));
        assertTrue(Files.size(segment("a")) > 0.9 * before.length, "valid records follow the damage");
    }

    @Test
    void anEmptiedSegmentWithTheRecoveryPointIsNoticedAfterAKill() throws IOException {
        // Given
        var node = node("a", COMPACTED);
        node.append(BROKEN, Records.batchAt(5, "one"));
        node.append(BROKEN, Records.batchAt(5, "two"));
        OpenLog.of(node.store.replica(BROKEN).orElseThrow()).unified().roll();
        node.append(BROKEN, Records.batchAt(5, "three"));
        var first = node("b", COMPACTED);
        first.append(BROKEN, Records.batchAt(5, "one"));
        first.writeSnapshot();
        node.store.close();
        nodes.remove(node);
        Files.delete(directory.resolve("a/.clean"));
        PartitionDirectory.markCompacted(segment("a").resolveSibling("."));
        Files.write(segment("a"), new byte[0]);

        // When
        var restarted = new Node("a", first.snapshot);

        // Then
        assertTrue(restarted.replicas.isOffline(BROKEN));
    }

    @Test
    void aLaggingCompactedLogIsKeptIfThePeerCannotBeRead() throws IOException {
        // Given
        var node = node("a", COMPACTED);
        var peer = node("b", COMPACTED);
        for (var each : List.of(node, peer)) {
            each.append(BROKEN, Records.batch("one"));
            each.append(BROKEN, Records.batch("two"));
            each.writeSnapshot();
        }
        node.replicas.log(BROKEN).revertTo(1);
        node.replicas.offline().fail(BROKEN, new IOException("it lags"));
        var before = Files.readAllBytes(segment("a"));

        // When
        node.peers = List.of(withDamagedRecords(peer));
        node.group.recover(node);

        // Then
        assertArrayEquals(before, Files.readAllBytes(segment("a")));
    }

    private static RaftGroupMachine.Source withDamagedRecords(Node peer) {
        return query -> {
            if (ReplicaQuery.read(ByteBuffer.wrap(query), RecordJson.Unknown.REFUSE) instanceof ReplicaQuery.Records) {
                throw new IOException("a batch is damaged");
            }
            return peer.group.answer(ByteBuffer.wrap(query));
        };
    }

    @Test
    void aLogThatFailsGoesOfflineAlone() throws IOException {
        // Given
        var node = node("a");
        node.append(BROKEN, Records.batch("one"));
        node.logs.fail(BROKEN);

        // When
        var refused = node.append(BROKEN, Records.batch("two"));
        var taken = node.append(GOOD, Records.batch("three"));

        // Then
        assertInstanceOf(Outcome.Unknown.class, refused, "it is committed, and this node can't say that it is written");
        assertInstanceOf(Outcome.Done.class, taken);
        assertEquals(
                "no space left on device",
                node.replicas.offline().problem(BROKEN).orElseThrow());
        assertFalse(node.group.isWhole(), "the Raft log is needed for what the file lacks");
    }

    @Test
    void anOfflineReplicaCatchesUpFromTheRaftLog() throws IOException {
        // Given
        var node = node("a");
        node.append(BROKEN, Records.idempotent(7, 0, 0, "one"));
        node.writeSnapshot();
        node.append(BROKEN, Records.idempotent(7, 0, 1, "two"));
        node.logs.fail(BROKEN);
        node.append(BROKEN, Records.idempotent(7, 0, 2, "three"));
        node.append(GOOD, Records.batch("other"));
        node.append(BROKEN, Records.idempotent(7, 0, 3, "four"));
        node.group.recover(node);
        assertTrue(node.replicas.isOffline(BROKEN), "the cause is not gone");

        // When
        node.logs.mend();
        node.group.recover(node);

        // Then
        assertTrue(node.replicas.noneOffline());
        assertEquals(4, node.end(BROKEN));
        assertEquals(
                Outcome.done(new Appended(3, 4, -1, 0, true)),
                node.append(BROKEN, Records.idempotent(7, 0, 3, "four")),
                "what was unknown is not written twice");
        assertEquals(1, node.end(GOOD));
    }

    @Test
    void whatTheRaftLogNoLongerHasComesFromAPeer() throws IOException {
        // Given
        var node = node("a");
        var peer = node("b");
        node.logs.fail(BROKEN);
        for (var each : List.of(node, peer)) {
            each.append(BROKEN, Records.batchAt(5, "one"));
            each.append(BROKEN, Records.batchAt(5, "two"));
            each.writeSnapshot();
        }
        node.logStart = 3;
        node.logs.mend();
        node.group.recover(node);
        var alone = node.replicas.offline().problem(BROKEN).orElse("");

        // When: the first peer was just added and has not opened the topic yet
        var added = new Node("c");
        node.peers = List.of(
                query -> added.group.answer(ByteBuffer.wrap(query)),
                query -> peer.group.answer(ByteBuffer.wrap(query)));
        node.group.recover(node);

        // Then
        assertTrue(alone.contains("offset 0 to 2"), alone);
        assertTrue(node.replicas.noneOffline());
        assertEquals(2, node.end(BROKEN));
        assertEquals(
                peer.replicas.log(BROKEN).sizeBytes(), node.replicas.log(BROKEN).sizeBytes());
    }

    private Path segment(String name) {
        return directory
                .resolve(name)
                .resolve(TOPIC.id().toString())
                .resolve("orders-0")
                .resolve("00000000000000000000.log");
    }

    /** A node with 21 records, of which some are overwritten on the disk after it has stopped, and its only peer. */
    private List<Node> damaged(TopicState topic) throws IOException {
        var node = node("a", topic);
        var peer = node("b", topic);
        for (var each : List.of(node, peer)) {
            for (int n = 0; n < 20; n++) {
                each.append(BROKEN, Records.batchAt(5, "record " + n));
            }
            each.writeSnapshot();
            each.append(BROKEN, Records.batchAt(5, "newest"));
        }
        node.store.close();
        nodes.remove(node);
        try (var file = FileChannel.open(segment("a"), StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.wrap(new byte[150]), file.size() / 2);
        }
        var restarted = new Node("a", node.snapshot);
        restarted.log.addAll(node.log);
        restarted.group.apply(3, restarted.applied(), node.log.getLast().duplicate());
        return List.of(restarted, peer);
    }

    @Test
    void damagedRecordsAreReplacedFromAnyPeerThatHasThem() throws IOException {
        // Given
        var both = damaged(TOPIC);
        var node = both.getFirst();
        assertTrue(node.replicas.offline().isDamaged(BROKEN));
        var problem = node.replicas.offline().problem(BROKEN).orElseThrow();
        assertFalse(problem.contains("accept-loss") || problem.contains("trim"), problem);
        long bytes = Files.size(segment("a"));
        node.group.recover(node);
        assertTrue(node.replicas.isOffline(BROKEN), "there is no peer");
        assertEquals(bytes, Files.size(segment("a")), "nothing is removed before there is a copy");

        // When
        var asked = new ArrayList<Integer>();
        node.peers = List.of(
                _ -> {
                    throw new IOException("unreachable");
                },
                query -> {
                    var answer = both.getLast().group.answer(ByteBuffer.wrap(query));
                    asked.add(answer.length);
                    return answer;
                });
        node.group.recover(node);

        // Then
        assertEquals(Optional.empty(), node.replicas.offline().problem(BROKEN));
        assertEquals(21, node.end(BROKEN));
        assertArrayEquals(Files.readAllBytes(segment("b")), Files.readAllBytes(segment("a")));
        assertEquals(List.of("orders-0"), faults.repaired());
        assertEquals(2, asked.size(), "the start offset, and one request for records");
    }

    @Test
    void allRecordsOfADamagedCompactedPartitionAreCopied() throws IOException {
        // Given
        var both = damaged(COMPACTED);
        var node = both.getFirst();

        // When
        node.peers = List.of(query -> both.getLast().group.answer(ByteBuffer.wrap(query)));
        node.group.recover(node);

        // Then
        assertEquals(Optional.empty(), node.replicas.offline().problem(BROKEN));
        assertArrayEquals(Files.readAllBytes(segment("b")), Files.readAllBytes(segment("a")));
    }

    @Test
    void aDamagedCompactedLogIsKeptIfThePeerTurnsOutToBeDamagedToo() throws IOException {
        // Given
        var both = damaged(COMPACTED);
        var node = both.getFirst();
        var before = Files.readAllBytes(segment("a"));

        // When
        node.peers = List.of(withDamagedRecords(both.getLast()));
        node.group.recover(node);

        // Then
        assertArrayEquals(before, Files.readAllBytes(segment("a")));
        assertEquals(List.of(), faults.repaired());
    }

    @Test
    void aDamagedCompactedLogWithoutLeaderEpochsIsNotTruncated() throws IOException {
        // Given the files after a power failure
        var node = node("a", COMPACTED);
        node.append(BROKEN, Records.batchAt(5, "one"));
        node.append(BROKEN, Records.batchAt(5, "two"));
        OpenLog.of(node.store.replica(BROKEN).orElseThrow()).unified().roll();
        node.append(BROKEN, Records.batchAt(5, "three"));
        node.writeSnapshot();
        node.store.close();
        nodes.remove(node);
        Files.delete(directory.resolve("a/.clean"));
        Files.write(segment("a").resolveSibling("leader-epoch-checkpoint"), new byte[0]);
        var bytes = Files.readAllBytes(segment("a"));
        bytes[bytes.length - 1] ^= 1;
        Files.write(segment("a"), bytes);

        // When
        var restarted = new Node("a", node.snapshot);

        // Then
        assertTrue(restarted.replicas.offline().isDamaged(BROKEN));
        assertArrayEquals(bytes, Files.readAllBytes(segment("a")));
    }

    @Test
    void aDamagedFileOfLeaderEpochsIsRepaired() throws IOException {
        // Given
        var node = node("a", TOPIC);
        var peer = node("b", TOPIC);
        for (var each : List.of(node, peer)) {
            each.append(BROKEN, Records.batchAt(5, "one"));
            each.writeSnapshot();
        }
        node.store.close();
        nodes.remove(node);
        var epochs = segment("a").resolveSibling("leader-epoch-checkpoint");
        var bytes = Files.readAllBytes(epochs);
        bytes[bytes.length - 2] ^= (byte) 0x80;
        Files.write(epochs, bytes);
        var restarted = new Node("a", node.snapshot);
        restarted.log.addAll(node.log);

        // When
        restarted.peers = List.of(query -> peer.group.answer(ByteBuffer.wrap(query)));
        restarted.group.recover(restarted);

        // Then
        assertEquals(List.of("orders-0"), faults.repaired());
        assertEquals(1, restarted.end(BROKEN));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void damageIsNoticedAfterAnInterruptedCompactionOrWithoutRecoveryPoints(boolean swapping) throws IOException {
        // Given
        var node = damaged(COMPACTED).getFirst();
        node.store.close();
        nodes.remove(node);
        Files.writeString(swapping ? Path.of(segment("a") + ".swap") : directory.resolve("a/recovery-points"), "?");

        // When
        var restarted = new Node("a", node.snapshot);

        // Then
        assertTrue(restarted.replicas.offline().isDamaged(BROKEN));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anEmptiedSegmentOfACompactedLogIsNoticedAndSalvaged(boolean deleted) throws IOException {
        // Given two segments, of which the first is emptied on a stopped node
        var node = node("a", COMPACTED);
        var peer = node("b", COMPACTED);
        for (var each : List.of(node, peer)) {
            each.append(BROKEN, Records.batchAt(5, "one"));
            OpenLog.of(each.store.replica(BROKEN).orElseThrow()).unified().roll();
            each.append(BROKEN, Records.batchAt(5, "two"));
            each.writeSnapshot();
        }
        node.store.close();
        nodes.remove(node);
        PartitionDirectory.markCompacted(segment("a").resolveSibling("."));
        Files.write(segment("a"), new byte[0]);
        if (deleted) {
            Files.delete(segment("a"));
        }
        var restarted = new Node("a", node.snapshot);
        restarted.log.addAll(node.log);
        assertTrue(restarted.replicas.isOffline(BROKEN));

        // When
        Files.createFile(segment("a").resolveSibling("salvage"));
        restarted.peers = List.of(query -> peer.group.answer(ByteBuffer.wrap(query)));
        restarted.group.recover(restarted);

        // Then
        assertEquals(0, offsets(restarted).getFirst());
        assertEquals(2, restarted.end(BROKEN));
    }

    /** Three nodes with 20 records. Each has one damaged batch, and has noticed that. */
    private List<Node> allDamaged(TopicState topic, int... damagedOffsets) throws IOException {
        var all = new ArrayList<Node>();
        for (int offset : damagedOffsets) {
            var name = "n" + all.size();
            var node = new Node(name);
            node.apply(DataGroup.toBytes(new DataCommand.RaiseFeatureLevel(FeatureLevel.NEWEST, null)));
            node.apply(DataGroup.toBytes(new DataCommand.PlaceTopic(topic, 7)));
            for (int n = 0; n < 20; n++) {
                node.append(BROKEN, Records.batchAt(5, "record " + (10 + n)));
            }
            node.writeSnapshot();
            try (var file = FileChannel.open(segment(name), StandardOpenOption.WRITE)) {
                file.write(ByteBuffer.wrap(new byte[30]), file.size() / 20 * offset);
            }
            node.append(BROKEN, Records.batchAt(5, "newest"));
            node.replicas.offline().damaged(BROKEN, new IOException("a batch is damaged"));
            all.add(node);
        }
        for (var node : all) {
            node.peers = all.stream()
                    .filter(peer -> !peer.equals(node))
                    .<RaftGroupMachine.Source>map(peer -> query -> peer.group.answer(ByteBuffer.wrap(query)))
                    .toList();
        }
        return all;
    }

    /** Does what the reason of the first node says, and lets all recover. */
    private static void followAdvice(List<Node> all) throws IOException {
        all.forEach(node -> node.group.recover(node));
        var first = all.getFirst();
        var advice = first.replicas.offline().problem(BROKEN).orElseThrow();
        first.group.recover(first);
        assertEquals(Optional.of(advice), first.replicas.offline().problem(BROKEN));
        var file = Files.createFile(Path.of(advice.replaceAll(".* empty file (.*) on this node.*", "$1")));
        all.forEach(node -> node.group.recover(node));
        assertFalse(Files.exists(file));
    }

    private static List<Long> offsets(Node node) throws IOException {
        assertEquals(Optional.empty(), node.replicas.offline().problem(BROKEN));
        var read = Records.done(
                node.replicas.log(BROKEN).read(new ReadRequest(0, 1 << 20, true, Isolation.READ_COMMITTED)));
        var bytes = ByteBuffer.allocate(read.records().sizeBytes());
        read.records().read(bytes, 0);
        var offsets = new ArrayList<Long>();
        MemoryRecords.readableRecords(bytes.flip()).records().forEach(record -> offsets.add(record.offset()));
        return offsets;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSalvageLosesNothingIfTheReplicasAreDamagedAtDifferentOffsets(boolean compacted) throws IOException {
        // Given
        var all = allDamaged(compacted ? COMPACTED : TOPIC, 7, 7, 3);

        // When
        followAdvice(all);

        // Then
        for (var node : all) {
            assertEquals(LongStream.rangeClosed(0, 20).boxed().toList(), offsets(node));
        }
    }

    @ParameterizedTest
    @CsvSource({"true, 0", "true, 7", "true, 19", "false, 0", "false, 7", "false, 19"})
    void aSalvageLosesOnlyTheBatchThatIsDamagedInAllReplicas(boolean compacted, int lost) throws IOException {
        // Given
        var all = allDamaged(compacted ? COMPACTED : TOPIC, lost, lost, lost);

        // When
        followAdvice(all);

        // Then, also after a restart
        var expected = LongStream.rangeClosed(0, 20)
                .filter(offset -> offset != lost)
                .boxed()
                .toList();
        for (var node : all) {
            assertEquals(expected, offsets(node));
        }
        all.getFirst().writeSnapshot();
        all.getFirst().store.close();
        nodes.remove(all.getFirst());
        assertEquals(expected, offsets(new Node("n0", all.getFirst().snapshot)));
    }

    @Test
    void theSurvivorOfALostGroupSalvagesItsLogWithoutARequest() throws IOException {
        // Given
        var node = allDamaged(TOPIC, 7).getFirst();
        node.replicas.lossAcceptedIf(BROKEN::equals);

        // When
        node.group.recover(node);

        // Then
        assertEquals(
                LongStream.rangeClosed(0, 20)
                        .filter(offset -> offset != 7)
                        .boxed()
                        .toList(),
                offsets(node));
        assertEquals(List.of("orders-0"), faults.repaired());
    }

    @Test
    void aCompactedPartitionThatANewGroupTakesOverIsCopiedBeforeTheGroupHasASnapshot() throws IOException {
        // Given: the previous group of the partition lags on this node, and has a snapshot
        var peer = new Node("b");
        var node = new Node("a", 1, Optional.empty());
        var parent = new DataGroup(0, node.replicas, new Signals(), faults);
        var snapshots =
                new Snapshotter("data-0", new SnapshotDirectory(directory.resolve("data-0")), Runnable::run, () -> {});
        snapshots.open();
        node.replicas.incomplete().add(0, snapshots);
        peer.apply(DataGroup.toBytes(new DataCommand.PlaceTopic(COMPACTED, 7)));
        peer.append(BROKEN, Records.batchAt(5, "one"));
        peer.log.forEach(entry -> parent.apply(3, 0, entry.duplicate()));
        snapshots.writeNow(new LogPosition(3, 1), parent.capture());
        peer.append(BROKEN, Records.batchAt(5, "two"));
        var states = DataSnapshot.partitions(peer.group.image(), List.of(BROKEN))
                .getFirst()
                .partitions();
        node.apply(DataGroup.toBytes(new DataCommand.Adopt(List.of(
                new DataSnapshot.Topic(new HandoverStep(0, 1, List.of(BROKEN)).handedOver(COMPACTED), 8, states)))));
        assertTrue(node.replicas.isOffline(BROKEN));

        // When
        node.peers = List.of(query -> peer.group.answer(ByteBuffer.wrap(query)));
        node.group.recover(node);

        // Then
        assertEquals(List.of(0L, 1L), offsets(node));
        assertEquals(
                Set.of(BROKEN),
                DataGroup.read(snapshots.newest().orElseThrow().body()).incomplete(),
                "a restart during the copy would have restored the log from this snapshot");
    }

    @Test
    void aGroupThatLagsDoesNotWriteTheLogThatANewerGroupHasTakenOverAndDeleted() throws IOException {
        // Given: a partition was split off and has moved away, before its first group has applied the release here
        var node = node("a");
        node.replicas.leave(takeOver(node).image(), _ -> false);

        // When
        node.append(BROKEN, Records.batch("one"));

        // Then
        assertTrue(node.replicas.noneOffline());
        assertEquals(Optional.empty(), node.store.replica(BROKEN));
    }

    @Test
    void aGroupThatIsRemovedAfterACancelledHandoverLeavesTheRecordsForTheRecovery() throws IOException {
        // Given
        var node = node("a");
        node.append(BROKEN, Records.batch("one"));
        var child = takeOver(node);

        // When
        node.replicas.leave(child.image(), BROKEN::equals);

        // Then
        assertEquals(1, node.end(BROKEN));
    }

    @Test
    void aSnapshotThatEndsAfterTheNodeHasLeftItsGroupDeletesNothing() throws IOException {
        // Given
        var node = node("a");
        node.apply(DataGroup.toBytes(new DataCommand.DropTopic(TOPIC.id(), 8)));
        var captured = node.group.capture();
        node.replicas.leave(node.group.image(), _ -> false);

        // Then
        assertDoesNotThrow(captured::durable);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRestartDuringAHandoverKeepsTheRecordsThatTheGroupBeforeTheLastNeverHad(boolean released) throws IOException {
        // Given: the first group's snapshot still has a partition that the second has continued and released
        var node = node("a");
        var release = DataGroup.toBytes(new DataCommand.Release(List.of(BROKEN)));
        node.append(BROKEN, Records.batch("one"));
        if (released) {
            node.apply(release);
        }
        var first = node.group.image();
        var child = takeOver(node);
        var item = new AppendEntry.Item(BROKEN, AppendOrigin.CLIENT, Records.batch("two"));
        child.apply(3, 1, new AppendEntry(1000, List.of(item)).toBytes());
        child.apply(3, 2, release.duplicate());
        child.capture().flush();
        node.store.close();
        nodes.remove(node);

        // When it is killed
        Files.delete(directory.resolve("a/.clean"));
        try (var store =
                new KafkaReplicaStore(StorageOptions.in(directory.resolve("a")), new KafkaTopicConfigRules(Map.of()))) {
            var replicas = new Replicas(store);
            var images = List.of(first, child.image());
            replicas.open(images, (_, _) -> {});
            images.forEach(
                    image -> new DataGroup(image.group(), replicas, new Signals(), faults).load(image, Set.of()));

            // Then
            assertEquals(2, replicas.log(BROKEN).endOffset());
        }
    }

    @Test
    void recordsFromBeforeAHandoverAreNotDurableWithoutASnapshot() throws IOException {
        // Given
        var node = node("a");
        node.append(BROKEN, Records.batch("one"));
        var child = takeOver(node);
        assertTrue(child.isComplete());
        assertFalse(child.isDurable());

        // When
        var captured = child.capture();
        captured.flush();
        captured.durable();

        // Then
        assertTrue(child.isDurable());
        assertTrue(child.adoptedIndex() >= 0);
    }

    /** A new group on a node, which has taken over one partition. */
    private DataGroup takeOver(Node node) {
        var child = new DataGroup(1, node.replicas, new Signals(), faults);
        var states = DataSnapshot.partitions(node.group.image(), List.of(BROKEN))
                .getFirst()
                .partitions();
        var topic = new HandoverStep(0, 1, List.of(BROKEN)).handedOver(TOPIC);
        child.apply(3, 0, DataGroup.toBytes(new DataCommand.Adopt(List.of(new DataSnapshot.Topic(topic, 8, states)))));
        return child;
    }

    @Test
    void aDamagedReplicaWithoutOthersContinuesToServeTheRest() throws IOException {
        // Given
        var node = node("a");
        node.append(BROKEN, Records.batch("one"));
        node.replicas.offline().replicatedIf(() -> false);

        // When
        boolean repairs = node.replicas.offline().damaged(BROKEN, new DamagedLogException("damaged"));

        // Then
        assertFalse(repairs);
        assertTrue(node.replicas.noneOffline());
    }

    @Test
    void aNodeThatWasAwayForLongCopiesAllRecordsOfACompactedPartition() throws IOException {
        // Given a record that the peer has deleted and compacted away, together with its tombstone
        var node = node("a", COMPACTED);
        var peer = node("b", COMPACTED);
        for (var each : List.of(node, peer)) {
            each.append(BROKEN, Records.batch("old"));
        }
        peer.append(BROKEN, Records.batch("tombstone"));
        peer.replicas.log(BROKEN).resetTo(0);
        peer.replicas.log(BROKEN).skipTo(2);
        peer.writeSnapshot();
        RaftGroupMachine.Source source = query -> peer.group.answer(ByteBuffer.wrap(query));

        // When
        node.group.install(
                3,
                peer.snapshot.orElseThrow().body(),
                source,
                Duration.ofDays(1).toMillis());
        node.log.add(peer.log.getLast());
        node.writeSnapshot();

        // Then
        assertTrue(node.replicas.offline().problem(BROKEN).orElse("").contains("missed deletions"));

        // When
        node.peers = List.of(source);
        node.group.recover(node);

        // Then
        assertTrue(node.replicas.noneOffline());
        assertEquals(2, node.end(BROKEN));
        assertEquals(
                peer.replicas.log(BROKEN).sizeBytes(), node.replicas.log(BROKEN).sizeBytes());
    }

    @Test
    void aStartDuringTheCopyOfACompactedPartitionDoesNotTakeItForComplete() throws IOException {
        // Given a damaged log, and a peer that fails during the copy
        var node = node("a", COMPACTED);
        var peer = node("b", COMPACTED);
        for (var each : List.of(node, peer)) {
            each.append(BROKEN, Records.batch("one"));
            each.append(BROKEN, Records.batch("two"));
            each.writeSnapshot();
        }
        node.replicas.log(BROKEN).revertTo(1);
        node.replicas.offline().fail(BROKEN, new IOException("damaged"));
        var answers = new AtomicInteger();
        node.peers = List.of(query -> {
            if (answers.getAndIncrement() > 3) {
                throw new IOException("connection reset");
            }
            return peer.group.answer(ByteBuffer.wrap(query));
        });

        // When
        node.group.recover(node);
        node.store.close();
        nodes.remove(node);
        var restarted = new Node("a", node.snapshot);

        // Then
        assertTrue(restarted.replicas.isOffline(BROKEN));

        // When
        restarted.peers = List.of(query -> peer.group.answer(ByteBuffer.wrap(query)));
        restarted.log.addAll(node.log);
        restarted.group.recover(restarted);

        // Then
        assertTrue(restarted.replicas.noneOffline());
        assertEquals(
                peer.replicas.log(BROKEN).sizeBytes(),
                restarted.replicas.log(BROKEN).sizeBytes());
    }

    @Test
    void aTopicThatCannotBeOpenedIsCorrectedOrDeletedWhileItIsOffline() throws IOException {
        // Given
        var node = new Node("a");
        var broken = TOPIC.withConfigs(Map.of("segment.index.bytes", "4"));
        node.apply(DataGroup.toBytes(new DataCommand.PlaceTopic(broken, 7)));
        assertTrue(node.replicas.isOffline(BROKEN));
        assertTrue(node.group.isWhole(), "there is nothing that a snapshot would lack");

        // When
        node.apply(DataGroup.toBytes(new DataCommand.PlaceTopic(TOPIC, 8)));
        node.group.recover(node);

        // Then
        assertTrue(node.replicas.noneOffline());
        assertInstanceOf(Outcome.Done.class, node.append(BROKEN, Records.batch("one")));

        // When
        node.apply(DataGroup.toBytes(new DataCommand.PlaceTopic(broken, 9)));
        node.apply(DataGroup.toBytes(new DataCommand.DropTopic(TOPIC.id(), 10)));
        node.writeSnapshot();

        // Then
        assertTrue(node.replicas.noneOffline());
        assertTrue(node.store.partitions().isEmpty());
    }

    @Test
    void rejectsAnEntryThatWouldRaiseTheLevelBeyondThisRelease() throws Exception {
        // Given
        var node = node("a");

        // When
        var problem = node.group.problem(DataGroup.toBytes(new DataCommand.RaiseFeatureLevel(99, null)));

        // Then
        assertEquals(Reason.INVALID_REQUEST, problem.orElseThrow().reason());
    }

    @Test
    void entriesThatMakeNoSenseChangeNothing() throws IOException {
        // Given
        var node = node("a");
        var before = node.group.image();

        // When
        var reply = node.apply(ByteBuffer.wrap("{\"deleteTopic\":{}}".getBytes(StandardCharsets.UTF_8)));
        node.apply(ByteBuffer.allocate(0));
        node.apply(ByteBuffer.wrap(new byte[] {AppendEntry.KIND, 0, 0}));
        node.apply(ByteBuffer.wrap(new byte[] {DataMachine.COMMAND, '{', '}'}));

        // Then
        assertEquals(before, node.group.image());
        assertEquals(List.of("data-0/1", "data-0/2", "data-0/3", "data-0/4"), faults.skipped());
        var text = new String(reply, StandardCharsets.UTF_8);
        assertTrue(text.contains("internal"), text);
    }
}
