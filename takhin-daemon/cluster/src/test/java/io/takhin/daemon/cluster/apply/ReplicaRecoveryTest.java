package io.takhin.daemon.cluster.apply;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import io.takhin.common.file.DurableFiles;
import io.takhin.common.json.RecordJson;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.common.record.Expirations;
import io.takhin.daemon.CapturedLog;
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
import io.takhin.daemon.core.replica.DataGroupImage;
import io.takhin.daemon.core.replica.DataMachine;
import io.takhin.daemon.core.replica.DataSnapshot;
import io.takhin.daemon.core.replica.LogClaims;
import io.takhin.daemon.core.replica.LogOwner;
import io.takhin.daemon.core.replica.OffsetRange;
import io.takhin.daemon.core.replica.RecoveryNeed;
import io.takhin.daemon.port.RecordedFaults;
import io.takhin.daemon.port.Records;
import io.takhin.daemon.port.log.CopiedBatches;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.LogLoss;
import io.takhin.daemon.port.log.OfflineCause;
import io.takhin.daemon.port.log.ReadRequest;
import io.takhin.daemon.retry.Retry;
import io.takhin.daemon.storage.Claims;
import io.takhin.daemon.storage.DiskLogStore;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import io.takhin.daemon.storage.config.StorageOptions;
import io.takhin.daemon.storage.log.ManifestFile;
import io.takhin.raft.LogPosition;
import io.takhin.raft.apply.RaftGroupMachine;
import io.takhin.raft.snapshot.OutdatedCaptureException;
import io.takhin.raft.snapshot.Snapshot;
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
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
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

    @RegisterExtension
    final CapturedLog logged = new CapturedLog(Retry.class.getName());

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
        private final DiskLogStore store;
        private final FailingLogs logs = new FailingLogs();
        private final Replicas replicas;
        private final DataGroup group;
        private final List<ByteBuffer> log = new ArrayList<>();
        private Optional<Snapshot> snapshot;
        private long logStart;
        private LogClaims.Listing listing = LogClaims.Listing.UNKNOWN;
        private long roomBytes = Long.MAX_VALUE;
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
            store = new DiskLogStore(StorageOptions.in(directory.resolve(name)), new KafkaTopicConfigRules(Map.of()));
            replicas = new Replicas(logs.of(store), Claims.CLUSTER, 1, () -> 0, bytes -> bytes <= roomBytes);
            group = new DataGroup(number, replicas, new Signals(), faults);
            newest.ifPresent(one -> group.load(one.at().index(), one.body()));
            replicas.open((_, _) -> {});
            replicas.follow(_ -> listing);
            store.follow(_ -> RecoveryNeed.SPARE);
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
    void aLogGetsTheConfigsThatChangeWhileItIsRepaired() throws IOException {
        // Given
        var both = damaged(COMPACTED);
        var node = both.getFirst();
        var source = new CatchUp.Responder(both.getLast().replicas);
        node.peers = List.of(query -> {
            node.apply(DataGroup.toBytes(new DataCommand.PlaceTopic(TOPIC, 8)));
            return source.answer(ReplicaQuery.read(ByteBuffer.wrap(query), RecordJson.Unknown.REFUSE));
        });

        // When
        node.group.recover(node);

        // Then
        assertFalse(node.replicas.online(BROKEN).orElseThrow().isCompacted());
    }

    @Test
    void aLogThatARepairAddsHasTheNewestConfigs() throws IOException {
        // Given
        var replicas = new Node("a").replicas;
        replicas.offline().fail(BROKEN, new IOException("it was not opened"));
        replicas.configure(DataGroupImage.empty(0).with(TOPIC, 1), TOPIC);

        // When
        var _ = replicas.store().reopen(COMPACTED, BROKEN, Claims.replicated(OffsetRange.EMPTY));

        // Then
        assertFalse(replicas.log(BROKEN).isCompacted());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPartitionThatIsAddedAgainLeavesTheForgottenRecordsInTheTrash(boolean unopened) throws IOException {
        // Given
        var node = node("a");
        node.append(GOOD, Records.batch("last copy"));
        if (unopened) {
            node.replicas.store().close();
            node = new Node("a");
        }
        node.replicas.store().follow(_ -> RecoveryNeed.KEPT);
        var again = new HandoverStep(0, 1, List.of(GOOD), 1000, true).handedOver(TOPIC, 1);

        // When
        new DataGroup(1, node.replicas, new Signals(), faults)
                .apply(1, 0, DataGroup.toBytes(new DataCommand.PlaceTopic(again, 8)));

        // Then
        assertEquals(0, node.end(GOOD));
        try (var kept = Files.find(directory, 5, (path, _) -> path.toString().matches(".*/.trash/stray-.*log"))) {
            assertTrue(Files.readString(kept.findFirst().orElseThrow(), StandardCharsets.ISO_8859_1)
                    .contains("last copy"));
        }
    }

    @Test
    void aLaggingGroupDoesNotConfigureALogThatItHasHandedOver() throws IOException {
        // Given
        var node = node("a");
        takeOver(node, GOOD);

        // When
        node.apply(DataGroup.toBytes(new DataCommand.PlaceTopic(COMPACTED, 8)));

        // Then
        assertFalse(node.replicas.log(GOOD).isCompacted());
        assertTrue(node.replicas.log(BROKEN).isCompacted());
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
        assertThrows(OutdatedCaptureException.class, before::flush);
        assertDoesNotThrow(after::flush);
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
        var restarted = new Node("a", node.snapshot);

        // Then: the records after the snapshot may be removed, because the Raft log has them
        assertTrue(restarted.replicas.isOffline(BROKEN));
        assertTrue(Files.size(segment("a")) > 0.9 * before.length, "valid records follow the damage");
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
        expireSecondRecord(peer);
        var before = Files.readAllBytes(segment("a"));

        // When
        node.peers = List.of(query -> ReplicaQuery.read(ByteBuffer.wrap(query), RecordJson.Unknown.REFUSE)
                                instanceof ReplicaQuery.Records records
                        && records.offset() == 0
                ? withDamagedRecords(peer).query(query)
                : source(peer).query(query));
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

    private Path files(String name) {
        return directory.resolve(name).resolve(TOPIC.id().toString()).resolve("orders-0");
    }

    /** The first segment. */
    private Path segment(String name) throws IOException {
        try (var files = Files.list(files(name))) {
            return files.filter(file -> file.toString().endsWith(".log"))
                    .sorted()
                    .findFirst()
                    .orElseThrow();
        }
    }

    /** A node with a snapshot of 20 batches of equal size. */
    private Node filled(String name, TopicState topic) throws IOException {
        var node = node(name, topic);
        for (int n = 0; n < 20; n++) {
            node.append(BROKEN, Records.batchAt(5, "record " + (10 + n)));
        }
        node.writeSnapshot();
        return node;
    }

    /** Flips a bit in a record of a {@link #filled} node. */
    private void flip(String name, int offset) throws IOException {
        var bytes = Files.readAllBytes(segment(name));
        bytes[bytes.length / 20 * (offset + 1) - 3] ^= 1;
        Files.write(segment(name), bytes);
    }

    /** Stops node "a", changes its files, and starts it with the replay of its Raft log. */
    private Node restart(Node node, RaftGroupMachine.Step meanwhile) throws IOException {
        node.store.close();
        nodes.remove(node);
        meanwhile.run();
        var restarted = new Node("a", node.snapshot);
        int next = (int) node.snapshot.orElseThrow().at().index() + 1;
        restarted.log.addAll(node.log.subList(0, next));
        node.log.subList(next, node.log.size()).forEach(restarted::apply);
        return restarted;
    }

    private static boolean reads(Node node, long offset) throws IOException {
        return node.replicas.log(BROKEN).read(new ReadRequest(offset, 1, true, Isolation.READ_UNCOMMITTED))
                instanceof Outcome.Done<?>;
    }

    private static RaftGroupMachine.Source source(Node peer) {
        return query -> peer.group.answer(ByteBuffer.wrap(query));
    }

    private static List<Long> range(long start, long end) {
        return LongStream.range(start, end).boxed().toList();
    }

    private static ByteBuffer trim(long offset) {
        return DataGroup.toBytes(new DataCommand.Trim(TOPIC.id(), 0, offset));
    }

    @ParameterizedTest
    @CsvSource({
        "true, ''",
        "false, ''",
        "true, manifest",
        "false, manifest",
        "true, 00000000000000000000.log",
        "false, 00000000000000000000.log"
    })
    void aFileThatIsDeletedOnAStoppedNodeIsRepairedAndReported(boolean compacted, String file) throws IOException {
        // Given
        var topic = compacted ? COMPACTED : TOPIC;
        var node = restart(
                filled("a", topic), () -> DurableFiles.deleteTree(files("a").resolve(file)));
        node.group.recover(node);
        boolean waited = node.replicas.offline().isDamaged(BROKEN);

        // When
        node.peers = List.of(source(filled("b", topic)));
        node.group.recover(node);

        // Then
        assertTrue(waited);
        assertEquals(range(0, 20), offsets(node));
        assertEquals(List.of("orders-0"), faults.repaired());
    }

    @Test
    void aRepairDoesNotNeedTheRecordsThatThePeerHasTrimmed() throws IOException {
        // Given
        var node = restart(filled("a", TOPIC), () -> Files.delete(segment("a")));
        var peer = filled("b", TOPIC);
        peer.apply(trim(5));

        // When
        node.peers = List.of(source(peer));
        node.group.recover(node);

        // Then
        assertEquals(range(5, 20), offsets(node));
    }

    @Test
    void anotherFailureDoesNotHideKnownDamage() throws IOException {
        // Given
        var node = filled("a", TOPIC);
        flip("a", 7);
        reads(node, 7);
        node.replicas.offline().fail(BROKEN, new IOException("no space left on device"));

        // When
        node.group.recover(node);

        // Then
        assertTrue(node.replicas.offline().isDamaged(BROKEN));
    }

    @Test
    void damageThatARecoveryFindsKeepsTheReplicaOffline() throws IOException {
        // Given
        var node = filled("a", TOPIC);
        node.replicas.offline().fail(BROKEN, new IOException("no space left on device"));
        Files.delete(segment("a"));

        // When
        node.group.recover(node);

        // Then
        assertTrue(node.replicas.offline().isDamaged(BROKEN));
    }

    @Test
    void aLostLogWithoutRecordsNeedsNeitherAPeerNorAnOperator() throws IOException {
        // Given
        var before = filled("a", TOPIC);
        before.apply(trim(20));
        before.writeSnapshot();
        before.append(BROKEN, Records.batch("newest"));
        var node = restart(before, () -> DurableFiles.deleteTree(files("a")));

        // When
        node.group.recover(node);

        // Then
        assertEquals(List.of(20L), offsets(node));
    }

    @Test
    void aLogThatItsSnapshotCallsIncompleteIsCopiedWithoutAnAlarm() throws IOException {
        // Given
        var before = filled("a", TOPIC);
        var peer = filled("b", TOPIC);
        before.logs.fail(BROKEN);
        List.of(before, peer).forEach(each -> each.append(BROKEN, Records.batchAt(5, "newest")));
        before.writeSnapshot();
        var node = restart(before, () -> {});

        // When
        node.peers = List.of(source(peer));
        node.group.recover(node);

        // Then
        assertEquals(range(0, 21), offsets(node));
        assertEquals(List.of(), faults.repaired());
    }

    @Test
    void lagBehindAHandoverIsAnErrorOnlyIfNoOtherNodeHasTheRecords() throws IOException {
        // Given
        var node = new Node("a", 1, Optional.empty());
        var states = DataSnapshot.partitions(filled("b", TOPIC).group.image(), List.of(BROKEN))
                .getFirst()
                .partitions();
        var topic = new HandoverStep(0, 1, List.of(BROKEN), 1000).handedOver(TOPIC, 0);

        // When
        node.apply(DataGroup.toBytes(new DataCommand.Adopt(List.of(new DataSnapshot.Topic(topic, 8, states)))));

        // Then
        assertEquals(Level.WARN, logged.events().getLast().getLevel());
        node.group.recover(node);
        assertEquals(Level.ERROR, logged.events().getLast().getLevel());
    }

    @Test
    void theLogOfAReleasedPartitionMayBeMissing() throws IOException {
        // Given
        var before = filled("a", TOPIC);
        before.apply(DataGroup.toBytes(new DataCommand.Release(List.of(BROKEN))));
        before.writeSnapshot();

        // When
        var node = restart(before, () -> DurableFiles.deleteTree(files("a")));

        // Then
        assertTrue(node.replicas.noneOffline());
        assertEquals(Optional.empty(), node.replicas.damage(BROKEN));
    }

    @Test
    void theOnlyReplicaTakesRecordsAfterAStartWithDamage() throws IOException {
        // Given
        var node = restart(filled("a", TOPIC), () -> Files.delete(segment("a")));
        node.replicas.offline().replicatedIf(GOOD::equals);

        // When
        node.group.recover(node);

        // Then
        assertInstanceOf(Outcome.Done.class, node.append(BROKEN, Records.batch("newest")));
        assertTrue(reads(node, 20));
        assertDoesNotThrow(node::writeSnapshot);
        assertEquals(Set.of(BROKEN), node.store.damages().keySet());
    }

    /** A node with 21 records, of which some are overwritten on the disk after it has stopped, and its only peer. */
    private List<Node> damaged(TopicState topic) throws IOException {
        return damaged(topic, "");
    }

    /** With enough padding in each record, the segment has intact blocks before the damaged one. */
    private List<Node> damaged(TopicState topic, String padding) throws IOException {
        var node = node("a", topic);
        var peer = node("b", topic);
        for (var each : List.of(node, peer)) {
            for (int n = 0; n < 20; n++) {
                each.append(BROKEN, Records.batchAt(5, "record " + n + padding));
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

    private static RaftGroupMachine.Source source(Node peer, Predicate<ReplicaQuery> answers) {
        var responder = new CatchUp.Responder(peer.replicas);
        return bytes -> {
            var query = ReplicaQuery.read(ByteBuffer.wrap(bytes), RecordJson.Unknown.REFUSE);
            if (!answers.test(query)) {
                throw new IOException("connection reset");
            }
            return responder.answer(query);
        };
    }

    private List<Path> filesBeside(Path file) throws IOException {
        try (var files = Files.list(file.getParent())) {
            return files.sorted().toList();
        }
    }

    @Test
    void aRepairWithoutRoomForTheSegmentSaysSoAndWritesNothing() throws IOException {
        // Given room for the damaged batches, but not for their segment
        var both = damaged(TOPIC, "x".repeat(4000));
        var node = both.getFirst();
        assertTrue(node.replicas.log(BROKEN).findDamage().isPresent());
        node.peers = List.of(source(both.getLast(), _ -> true));
        var before = filesBeside(segment("a"));
        node.roomBytes = Files.size(segment("a")) - 1;

        // When the repair is tried, and the damage is reported again
        node.group.recover(node);
        node.replicas.offline().damaged(BROKEN, new IOException("a checksum differs"));

        // Then
        assertEquals(
                OfflineCause.DISK_FULL,
                node.replicas.offline().list().getFirst().cause());
        assertEquals(before, filesBeside(segment("a")));
        node.roomBytes = Long.MAX_VALUE;
        node.group.recover(node);
        assertEquals(21, node.end(BROKEN));
        assertEquals(Optional.empty(), node.replicas.damage(BROKEN));
    }

    @Test
    void aRepairThatCannotWriteNamesTheErrorOfItsOwnDisk() throws IOException {
        // Given a log that has to be copied, and a disk that refuses it
        var both = damaged(COMPACTED);
        var node = both.getFirst();
        node.peers = List.of(source(both.getLast(), _ -> false), source(both.getLast(), _ -> true));
        node.logs.fail(BROKEN);

        // When
        node.group.recover(node);

        // Then
        assertEquals(
                Optional.of("its repair from another node has failed: no space left on device"),
                node.replicas.offline().problem(BROKEN));
    }

    @Test
    void aRepairThatFailsHalfwayLeavesNoFiles() throws IOException {
        // Given
        var both = damaged(TOPIC, "x".repeat(4000));
        var node = both.getFirst();
        assertTrue(node.replicas.log(BROKEN).findDamage().isPresent());
        node.peers = List.of(source(both.getLast(), query -> !(query instanceof ReplicaQuery.Records)));
        var before = filesBeside(segment("a"));

        // When
        node.group.recover(node);
        node.group.recover(node);

        // Then
        assertTrue(node.replicas.offline().problem(BROKEN).orElseThrow().contains("no other node"));
        assertEquals(before, filesBeside(segment("a")));
    }

    @Test
    void aFailingRepairBacksOffUntilItIsRetriedAtOnce() throws IOException {
        // Given a repair that has failed for a minute
        var both = damaged(TOPIC);
        var node = both.getFirst();
        var nowNanos = new AtomicLong(Duration.ofMinutes(1).toNanos());
        node.replicas.offline().useClock(nowNanos::get);
        node.group.recover(node);
        node.peers = List.of(source(both.getLast(), _ -> true));

        // When
        nowNanos.addAndGet(Duration.ofSeconds(2).toNanos());
        node.group.recover(node);

        // Then
        assertTrue(node.replicas.isOffline(BROKEN));
        node.replicas.offline().retryNow();
        node.group.recover(node);
        assertEquals(21, node.end(BROKEN));
    }

    @Test
    void damagedRecordsAreReplacedFromAnyPeerThatHasThem() throws IOException {
        // Given
        var both = damaged(TOPIC);
        var node = both.getFirst();
        assertTrue(node.replicas.offline().isDamaged(BROKEN));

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
        assertEquals(1, asked.stream().filter(size -> size > Long.BYTES).count(), "one request for records");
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
            flip(name, offset);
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
        assertTrue(advice.endsWith("takhin recover orders 0 --dry-run"), advice);
        var shown = salvage(first, null).loss();
        assertTrue(first.replicas.isOffline(BROKEN));
        assertEquals(new SalvageResult(SalvageResult.Condition.INTACT, shown, ""), salvage(first, shown));
        all.forEach(node -> node.group.recover(node));
    }

    private static SalvageResult salvage(Node node, @Nullable LogLoss accepted) throws IOException {
        var request = RecordJson.toBytes(new ReplicaQuery.Salvage(TOPIC.id(), 0, 1, accepted));
        source(node).query(request);
        node.group.recover(node);
        return RecordJson.read(source(node).query(request), SalvageResult.class, RecordJson.Unknown.REFUSE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anIntactReplicaRemovesDiscardedRecordsAndCopiesACompactedLog(boolean compacted) throws IOException {
        // Given
        var salvaged = filled("a", compacted ? COMPACTED : TOPIC);
        var intact = filled("b", compacted ? COMPACTED : TOPIC);
        flip("a", 7);
        var shown = salvage(salvaged, null).loss();
        var command = DataGroup.toBytes(new DataCommand.DiscardOffsets(BROKEN, shown.lost()));
        salvaged.apply(command);
        salvage(salvaged, shown);

        // When
        intact.apply(command);
        intact.group.recover(intact);

        // Then
        assertEquals(compacted, intact.replicas.isOffline(BROKEN), "it waits for a copy");
        intact.peers = List.of(source(salvaged));
        intact.group.recover(intact);
        assertEquals(19, offsets(intact).size());
        assertEquals(offsets(salvaged), offsets(intact));
    }

    @Test
    void aReplicaCountsAsVerifiedOnlyAfterUnknownDamageIsRepaired() throws IOException {
        // Given
        var node = filled("a", TOPIC);
        flip("a", 7);

        // When
        boolean atOnce = node.group.isVerified(1);
        node.group.recover(node);

        // Then
        assertFalse(atOnce || node.group.isVerified(1));
        node.peers = List.of(source(filled("b", TOPIC)));
        node.group.recover(node);
        node.group.recover(node);
        assertTrue(node.group.isVerified(1));
        assertEquals(range(0, 20), offsets(node));
    }

    @Test
    void aSalvageChangesNothingIfItWouldLoseMoreThanWasShown() throws IOException {
        // Given
        var node = filled("a", TOPIC);
        flip("a", 7);
        var shown = salvage(node, null).loss();
        flip("a", 12);
        var before = Files.readAllBytes(segment("a"));

        // When
        var result = salvage(node, shown);

        // Then
        assertEquals(List.of(new OffsetRange(7, 8)), shown.lost());
        assertEquals(SalvageResult.Condition.FAILED, result.condition());
        node.group.recover(node);
        assertTrue(node.replicas.offline().isDamaged(BROKEN));
        assertArrayEquals(before, Files.readAllBytes(segment("a")));
    }

    @Test
    void theOnlyReplicaKeepsItsSegmentsForASalvageIfItsManifestIsLost() throws IOException {
        // Given
        var node = restart(filled("a", TOPIC), () -> Files.delete(files("a").resolve("manifest")));
        node.replicas.offline().replicatedIf(_ -> false);

        // When
        followAdvice(List.of(node));

        // Then
        assertEquals(range(0, 20), offsets(node));
        assertEquals(Map.of(), node.store.damages());
    }

    private static List<Long> offsets(Node node) throws IOException {
        assertEquals(Optional.empty(), node.replicas.offline().problem(BROKEN));
        var offsets = new ArrayList<Long>();
        for (long next = node.replicas.log(BROKEN).startOffset(); next < node.end(BROKEN); ) {
            for (var batch : MemoryRecords.readableRecords(
                            new CatchUp(source(node), BROKEN, -1).records(next).bytes())
                    .batches()) {
                batch.forEach(record -> offsets.add(record.offset()));
                next = batch.nextOffset();
            }
        }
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
    void aSalvageFetchesABatchThatExceedsAMessage() throws IOException {
        // Given
        var peer = node("b");
        var batch = Records.batch("x".repeat(LargeBatch.MESSAGE_BYTES_MAX));
        peer.append(BROKEN, batch.duplicate());
        RaftGroupMachine.Source source = query -> {
            var answer = peer.group.answer(ByteBuffer.wrap(query));
            assertTrue(answer.length <= LargeBatch.MESSAGE_BYTES_MAX);
            return answer;
        };

        // When
        var batches = new CatchUp(source, BROKEN, -1).validRecords();

        // Then
        assertEquals(batch.remaining(), batches.from(0).bytes().remaining());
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
        // Given: the previous group of the partition lags on this node
        var peer = new Node("b");
        var node = new Node("a", 1, Optional.empty());
        var parent = new DataGroup(0, node.replicas, new Signals(), faults);
        peer.apply(DataGroup.toBytes(new DataCommand.PlaceTopic(COMPACTED, 7)));
        peer.append(BROKEN, Records.batchAt(5, "one"));
        peer.log.forEach(entry -> parent.apply(3, 0, entry.duplicate()));

        peer.append(BROKEN, Records.batchAt(5, "two"));
        var states = DataSnapshot.partitions(peer.group.image(), List.of(BROKEN))
                .getFirst()
                .partitions();
        node.apply(DataGroup.toBytes(new DataCommand.Adopt(List.of(new DataSnapshot.Topic(
                new HandoverStep(0, 1, List.of(BROKEN), 1000).handedOver(COMPACTED, 0), 8, states)))));
        assertTrue(node.replicas.isOffline(BROKEN));

        // When
        node.peers = List.of(query -> peer.group.answer(ByteBuffer.wrap(query)));
        node.group.recover(node);

        // Then
        assertEquals(List.of(0L, 1L), offsets(node));
        assertEquals(List.of(), faults.repaired());
    }

    @Test
    void aGroupThatLagsDoesNotWriteTheLogThatANewerGroupHasTakenOverAndDeleted() throws IOException {
        // Given: a partition was split off and has moved away, before its first group has applied the release here
        var node = node("a");
        node.replicas.leave(takeOver(node).image());

        // When
        node.append(BROKEN, Records.batch("one"));

        // Then
        assertTrue(node.replicas.isOffline(BROKEN));
        assertEquals(0, node.replicas.log(BROKEN).endOffset());
    }

    @Test
    void aGroupThatIsRemovedAfterACancelledHandoverLeavesTheRecordsForTheRecovery() throws IOException {
        // Given
        var node = node("a");
        node.append(BROKEN, Records.batch("one"));
        var child = takeOver(node);

        // When
        node.replicas.leave(child.image());
        node.replicas.sweep();

        // Then
        assertEquals(1, node.end(BROKEN));
    }

    @Test
    void aSnapshotThatEndsAfterTheNodeHasLeftItsGroupDeletesNothing() throws IOException {
        // Given
        var node = node("a");
        node.apply(DataGroup.toBytes(new DataCommand.DropTopic(TOPIC.id(), 8)));
        var captured = node.group.capture();
        node.replicas.leave(node.group.image());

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

        // When
        try (var store =
                new DiskLogStore(StorageOptions.in(directory.resolve("a")), new KafkaTopicConfigRules(Map.of()))) {
            var replicas = new Replicas(store, Claims.CLUSTER, 1, () -> 0, _ -> true);
            List.of(first, child.image())
                    .forEach(image -> new DataGroup(image.group(), replicas, new Signals(), faults).load(image));
            replicas.open((_, _) -> {});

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

    @Test
    void aRepairDoesNotPutALogOnlineThatWasTakenOverMeanwhile() throws IOException {
        // Given a repair that has begun, and a record of the next group that the offline log has missed
        var node = node("a");
        node.append(BROKEN, Records.batch("one"));
        node.replicas.offline().fail(BROKEN, new IOException("input/output error"));
        var repair = new ReplicaRepair(BROKEN, node.group::image, node.replicas, node.group.copies(), faults);
        var item = new AppendEntry.Item(BROKEN, AppendOrigin.CLIENT, Records.batch("two"));
        takeOver(node).apply(3, 1, new AppendEntry(1000, List.of(item)).toBytes());

        // When
        new ReplicaRecovery(node.group::image, node.replicas, node, _ -> repair).run(List.of(BROKEN));

        // Then
        assertEquals(Optional.empty(), node.replicas.online(BROKEN));
    }

    @Test
    void anInstallationDoesNotTruncateALogThatWasTakenOverMeanwhile() throws IOException {
        // Given
        var node = node("a");
        var peer = node("b");
        var last = TOPIC.partition(1);
        peer.append(TOPIC.partition(0), Records.batch("one"));
        peer.writeSnapshot();
        var item = new AppendEntry.Item(last, AppendOrigin.CLIENT, Records.batch("two"));

        // When the next group takes over one partition while another one is copied
        node.group.install(3, peer.snapshot.orElseThrow().body(), query -> {
            if (node.end(last) == 0) {
                takeOver(node, last).apply(3, 1, new AppendEntry(1000, List.of(item)).toBytes());
            }
            return peer.group.answer(ByteBuffer.wrap(query));
        });

        // Then
        assertEquals(1, node.end(last));
    }

    @Test
    void aLogOfAnotherClusterIsDamageAndIsReplacedFromAPeer() throws IOException {
        // Given
        var before = filled("a", TOPIC);
        var node = restart(before, () -> {
            var file = new ManifestFile(BROKEN, files("a"));
            Files.write(
                    file.path(), file.toBytes(file.read().orElseThrow().with(LogOwner.of("restored", TOPIC, 0, 7))));
        });
        var problem = node.replicas.offline().problem(BROKEN).orElse("");

        // When
        node.peers = List.of(source(filled("b", TOPIC)));
        node.group.recover(node);

        // Then
        assertTrue(problem.endsWith("belongs to another cluster"), problem);
        assertEquals(range(0, 20), offsets(node));
        assertEquals(List.of("orders-0"), faults.repaired());
        assertEquals(
                1, directory.resolve("a/.trash").toFile().list((_, name) -> name.startsWith("stray-orders-0")).length);
    }

    @Test
    void aPeerThatHasNotLearnedOfARecoveryIsNoSource() throws IOException {
        // Given
        var copy = new CatchUp(source(filled("b", TOPIC)), BROKEN, 1000);

        // When, Then
        assertThrows(IOException.class, copy::requirePresent);
        assertThrows(IOException.class, () -> copy.records(0));
        assertEquals(0, copy.validRecords().from(0).bytes().remaining());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLogWithoutATopicIsReportedAndKeptOnlyIfTheMetadataWasRecoveredSince(boolean recovered) throws IOException {
        // Given: no snapshot names the log
        var before = filled("a", TOPIC);
        before.store.close();
        nodes.remove(before);
        var node = new Node("a");
        node.replicas.follow(new Listings() {
            @Override
            public LogClaims.Listing listing(PartitionId partition) {
                return LogClaims.Listing.UNKNOWN;
            }

            @Override
            public int epoch() {
                return recovered ? 1 : 0;
            }
        });

        // When
        node.replicas.sweepLeftovers();

        // Then
        assertEquals(recovered, node.store.orphans().isPresent());
        assertEquals(recovered, Files.exists(files("a")));
        assertEquals(recovered ? 1 : 0, node.store.acknowledgeOrphans());
        assertEquals(
                1, directory.resolve("a/.trash").toFile().list((_, name) -> name.startsWith("stray-orders-0")).length);
    }

    @Test
    void aStartKeepsTheRecordsOfAnInterruptedCopyThatItTruncates() throws IOException {
        // Given: the leader is lost after it has sent the records of the first partition
        var node = filled("a", TOPIC);
        var leader = filled("b", TOPIC);
        List.of(BROKEN, GOOD).forEach(id -> leader.append(id, Records.batchAt(5, "only here")));
        leader.writeSnapshot();
        assertThrows(
                IOException.class,
                () -> node.group.install(22, leader.snapshot.orElseThrow().body(), query -> {
                    if (node.end(BROKEN) > 20) {
                        throw new IOException("lost");
                    }
                    return source(leader).query(query);
                }));

        // When
        var restarted = restart(node, () -> {});

        // Then
        assertEquals(20, restarted.end(BROKEN));
        assertEquals(
                2,
                restarted.store.directories(Map.of(BROKEN, TOPIC)).get(BROKEN).size());
    }

    private DataGroup takeOver(Node node) {
        return takeOver(node, BROKEN);
    }

    /** A new group on a node, which has taken over one partition. */
    private DataGroup takeOver(Node node, PartitionId id) {
        var child = new DataGroup(1, node.replicas, new Signals(), faults);
        var states = DataSnapshot.partitions(node.group.image(), List.of(id))
                .getFirst()
                .partitions();
        var topic = new HandoverStep(0, 1, List.of(id), 1000).handedOver(TOPIC, 0);
        child.apply(3, 0, DataGroup.toBytes(new DataCommand.Adopt(List.of(new DataSnapshot.Topic(topic, 8, states)))));
        return child;
    }

    @Test
    void aReplicaThatHasMissedTheSnapshotOfAHandoverTakesOneSoThatItsStartNeedsNoMovedLog() throws IOException {
        // Given
        var node = node("a");
        node.append(BROKEN, Records.batch("one"));
        node.writeSnapshot();
        var topic = new HandoverStep(0, 1, List.of(BROKEN), 1000).handedOver(TOPIC, 0);
        node.apply(DataGroup.toBytes(new DataCommand.Release(List.of(BROKEN))));
        node.apply(DataGroup.toBytes(new DataCommand.PlaceTopic(topic, 8)));
        assertTrue(node.group.hasUnsavedHandover());
        node.listing = LogClaims.Listing.MOVED;
        node.replicas.sweep();
        assertTrue(Files.exists(files("a")), "the snapshot needs it");

        // When
        node.writeSnapshot();

        // Then
        assertFalse(node.group.hasUnsavedHandover());
        assertFalse(Files.exists(files("a")));
        assertTrue(restart(node, () -> {}).replicas.noneOffline());
    }

    @Test
    void theOnlyReplicaServesItsIntactRecordsButIsNotCopied() throws IOException {
        // Given
        var node = filled("a", TOPIC);
        node.replicas.offline().replicatedIf(GOOD::equals);

        // When
        flip("a", 7);

        // Then
        assertFalse(reads(node, 7));
        assertTrue(reads(node, 8));
        assertTrue(node.replicas.noneOffline());
        var copy = new CatchUp(source(node), BROKEN, -1);
        assertThrows(IOException.class, copy::requirePresent);
        assertThrows(IOException.class, () -> copy.records(8));
    }

    @Test
    void aNodeThatHasMissedATombstoneCopiesAllRecordsOfACompactedPartition() throws IOException {
        // Given a record that the peer has deleted and compacted away, together with its tombstone
        var node = node("a", COMPACTED);
        var peer = node("b", COMPACTED);
        for (var each : List.of(node, peer)) {
            each.append(BROKEN, Records.batch("old"));
        }
        peer.append(BROKEN, Records.batch("tombstone"));
        expireSecondRecord(peer);
        peer.writeSnapshot();
        RaftGroupMachine.Source source = query -> peer.group.answer(ByteBuffer.wrap(query));

        // When
        node.group.install(3, peer.snapshot.orElseThrow().body(), source);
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

    /** Leaves a log of two records as a compaction does that removes a value and its tombstone. */
    private static void expireSecondRecord(Node node) throws IOException {
        var log = node.replicas.log(BROKEN);
        log.resetTo(0);
        log.appendCopied(new CopiedBatches(ByteBuffer.allocate(0), Expirations.at(1)));
        log.skipTo(2);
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
        expireSecondRecord(peer);
        node.peers = List.of(query -> {
            if (node.replicas.log(BROKEN).endOffset() == 0) {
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
        var broken = TOPIC.withConfigs(Map.of("segment.bytes", "4"));
        node.apply(DataGroup.toBytes(new DataCommand.PlaceTopic(broken, 7)));
        node.group.recover(node);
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
        var reply = node.apply(ByteBuffer.wrap(new byte[] {DataMachine.COMMAND}));
        node.apply(ByteBuffer.allocate(0));
        node.apply(ByteBuffer.wrap(new byte[] {AppendEntry.KIND, 0, 0}));
        node.apply(ByteBuffer.wrap(new byte[] {DataMachine.COMMAND, '{'}));

        // Then
        assertEquals(before, node.group.image());
        assertEquals(List.of("data-0/1", "data-0/2", "data-0/3", "data-0/4"), faults.skipped());
        var text = new String(reply, StandardCharsets.UTF_8);
        assertTrue(text.contains("internal"), text);
    }
}
