package io.takhin.raft.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.Attempts;
import io.takhin.junit.process.FreePorts;
import io.takhin.raft.LogPosition;
import io.takhin.raft.RaftMember;
import io.takhin.raft.RatisForms;
import io.takhin.raft.apply.AppliedState;
import io.takhin.raft.apply.RaftGroupEvents;
import io.takhin.raft.apply.RaftGroupMachine;
import io.takhin.raft.apply.RaftGroupStateMachine;
import io.takhin.raft.file.RaftFiles;
import io.takhin.raft.file.RaftGroupSeed;
import io.takhin.raft.file.RaftLogRecovery;
import io.takhin.raft.group.RaftNodeOptions;
import io.takhin.raft.group.RaftReplica;
import io.takhin.raft.group.RatisNode;
import io.takhin.raft.loss.VotingRule;
import io.takhin.raft.snapshot.SnapshotDirectory;
import io.takhin.raft.snapshot.Snapshotter;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Node 1 is a real Raft server, and the test sends the requests of its peers. */
class RaftLogRepairTest {
    private static final UUID GROUP = new UUID(3, 4);
    private static final int LOG_ID = 7;

    /** A Raft group that grows from node 1 to three voters. Each entry has a term, and so a file, of its own. */
    private static final List<LogEntryProto> GROWTH =
            List.of(configuration(0, 1), configuration(1, 2), configuration(2, 3));

    private static final long TERM = GROWTH.getLast().getTerm();

    @TempDir
    private Path directory;

    /** The failures with which the process would exit. */
    private final List<String> failures = new CopyOnWriteArrayList<>();

    private final PeerGate gate = PeerGate.open(PeerFixture.member(1));
    private final PeerClient peers = new PeerClient(gate);
    private RatisNode node;
    private RaftReplica replica;
    private PeerRequests requests;

    @AfterEach
    void stop() throws IOException {
        node.close();
        peers.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void reportsNoEarlierMembersDuringARepair(int repaired) throws IOException {
        // Given
        loseTheLog();

        // When
        replicate(0, repaired);

        // Then: node 3 would take an applied configuration without it for its removal
        assertEquals(Set.copyOf(members(3)), Set.copyOf(replica.voters()));
        assertEquals(2, replica.membershipIndex());
        assertFalse(replica.isMembershipApplied());
        assertEquals(
                Set.copyOf(members(3)),
                Set.copyOf(replica.integrity().orElseThrow().report().voters()));
    }

    @Test
    void doesNotBecomeTheOnlyVoterByARestartDuringARepair() throws IOException {
        // Given
        loseTheLog();
        replicate(0, 0);
        node.close();

        // When
        start();

        // Then
        assertEquals(
                new VotingRule.Absent(List.of(2, 3)),
                replica.integrity()
                        .map(log -> VotingRule.review(log.suspectedLoss().orElseThrow(), List.of(log.report())))
                        .orElseThrow());
    }

    @Test
    void aLeaderStepsDownWhenAPeerContradictsItsCommittedEntries() throws IOException {
        // Given
        create(members(1));
        node.electOnlyVoters();
        await("it leads", replica::leads);
        long later = replica.term() + 100;
        var heartbeat = append(later)
                .setPreviousLog(TermIndex.valueOf(later, 1).toProto())
                .build();

        // When
        assertThrows(IOException.class, () -> requests.append(heartbeat));

        // Then
        assertFalse(replica.leads());
        assertTrue(replica.integrity().orElseThrow().contradicted().isPresent());
    }

    @Test
    void anUnreadableEntryIsFatalAndIsRepairedAfterTheNextStart() throws IOException {
        // Given: a running node that has not cached the entry
        grow();
        start();
        var file = current().resolve("log_1-1");
        var bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);

        // When
        assertThrows(IOException.class, () -> log().get(1));
        node.close();
        var damage = start();
        replicate(1, 2);

        // Then
        assertEquals(List.of("the Raft log of test can't be read; start the node again, which repairs it"), failures);
        assertTrue(damage.orElseThrow().contains(file.toString()), damage::toString);
        assertEquals(GROWTH.get(1), log().get(1));
        assertEquals(Optional.empty(), replica.integrity().orElseThrow().suspectedLoss());
    }

    /** Leaves a stopped node that has applied all entries. */
    private void grow() throws IOException {
        create(List.of());
        replicate(0, 2);
        node.close();
    }

    private void loseTheLog() throws IOException {
        grow();
        try (var files = Files.newDirectoryStream(current(), "log_*")) {
            for (var file : files) {
                Files.delete(file);
            }
        }
        start();
    }

    private void create(List<RaftMember> voters) throws IOException {
        RaftGroupSeed.create(
                Files.createDirectory(directory.resolve("raft")), directory.resolve("first"), GROUP, LOG_ID, voters);
        start();
    }

    /** Starts without a snapshot, and returns the damage that it has found. */
    private Optional<String> start() throws IOException {
        var damage = RaftLogRecovery.run(current(), LOG_ID, LogPosition.START, directory, false);
        var snapshotter = new Snapshotter(
                "test", new SnapshotDirectory(directory.resolve("snapshots"), LOG_ID), Runnable::run, () -> {});
        var states = new RaftGroupStateMachine(
                GROUP,
                new RaftGroupStateMachine.Parts(
                        idle(RaftGroupMachine.class),
                        snapshotter,
                        Runnable::run,
                        idle(RaftGroupEvents.class),
                        new AppliedState.Limits(Integer.MAX_VALUE, Integer.MAX_VALUE),
                        () -> 0));
        var options = new RaftNodeOptions(
                1,
                directory.resolve("raft"),
                directory.resolve("removed"),
                false,
                Duration.ofSeconds(60),
                Duration.ofSeconds(61),
                1 << 20,
                0);
        node = new RatisNode(
                options, List.of(states), PeerFixture.port(FreePorts.next(), gate, PeerFixture.SILENT), peers);
        node.start();
        replica = node.replica(states);
        requests = new PeerRequests(states.getServer().join(), _ -> true);
        return damage;
    }

    /** An implementation that only records failures; configurations do not reach the machine. */
    private <T> T idle(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (_, method, arguments) -> {
                    if (method.getName().equals("failed")) {
                        failures.add((String) arguments[1]);
                    }
                    if (method.getReturnType() == Attempts.class) {
                        return Attempts.UNTRACKED;
                    }
                    return method.getReturnType() == boolean.class ? false : null;
                }));
    }

    /** Sends the committed entries from {@code first} to {@code last}, and waits until they are applied. */
    private void replicate(int first, int last) throws IOException {
        var request = append(TERM).setLeaderCommit(last).addAllEntries(GROWTH.subList(first, last + 1));
        if (first > 0) {
            request.setPreviousLog(TermIndex.valueOf(GROWTH.get(first - 1)).toProto());
        }
        assertTrue(requests.append(request.build()).join().getServerReply().getSuccess());
        var info = requests.server().getDivision(RatisForms.group(GROUP)).getInfo();
        await("entry " + last + " is applied", () -> info.getLastAppliedIndex() >= last);
        replica.integrity().orElseThrow().update();
    }

    private static AppendEntriesRequestProto.Builder append(long term) {
        return AppendEntriesRequestProto.newBuilder()
                .setLeaderTerm(term)
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(RatisForms.id(2).toByteString())
                        .setReplyId(RatisForms.id(1).toByteString())
                        .setRaftGroupId(RaftGroupIdProto.newBuilder()
                                .setId(RatisForms.group(GROUP).toByteString())));
    }

    private RaftLog log() throws IOException {
        return requests.server().getDivision(RatisForms.group(GROUP)).getRaftLog();
    }

    private Path current() {
        return RaftFiles.log(directory.resolve("raft"), GROUP);
    }

    private static LogEntryProto configuration(int index, int voters) {
        var entry = LogEntryProto.newBuilder().setTerm(index + 1L).setIndex(index);
        members(voters)
                .forEach(voter -> entry.getConfigurationEntryBuilder()
                        .addPeers(RatisForms.peer(voter).getRaftPeerProto()));
        return entry.build();
    }

    private static List<RaftMember> members(int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(id -> new RaftMember(id, "127.0.0.1:" + id))
                .toList();
    }

    private static void await(String what, BooleanSupplier condition) {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            assertTrue(
                    System.nanoTime() - start < TimeUnit.MINUTES.toNanos(1), () -> "timed out waiting until " + what);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
        }
    }
}
