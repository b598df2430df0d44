package io.takhin.raft.peer;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.junit.process.FreePorts;
import io.takhin.raft.RaftMember;
import io.takhin.raft.RatisForms;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.AbstractOwnableSynchronizer;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.impl.SteppingDown;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three Raft servers replicate streams of entries, of which some are deferred for one follower. */
@Timeout(120)
class DeferredReplicationTest {

    private static final RaftGroupId GROUP = RatisForms.group(new UUID(5, 6));
    private static final int LARGE = 64 << 10;

    private final ClientId client = ClientId.randomId();
    private final List<RaftServer> servers = new ArrayList<>();
    private final List<RaftServer.Division> followers = new ArrayList<>();

    @TempDir
    private Path directory;

    private RaftServer.Division leader;
    private long calls;

    @BeforeEach
    void start() throws IOException {
        var ports = List.of(FreePorts.next(), FreePorts.next(), FreePorts.next());
        var group = RaftGroup.valueOf(
                GROUP,
                List.of(1, 2, 3).stream()
                        .map(id -> RatisForms.peer(new RaftMember(id, "127.0.0.1:" + ports.get(id - 1))))
                        .toList());
        for (int id = 1; id <= 3; id++) {
            var port = PeerFixture.port(ports.get(id - 1), PeerGate.open(PeerFixture.member(id)), PeerFixture.SILENT);
            var server = RaftServer.newBuilder()
                    .setServerId(RatisForms.id(id))
                    .setGroup(group)
                    .setOption(RaftStorage.StartupOption.FORMAT)
                    .setStateMachine(new BaseStateMachine())
                    .setProperties(properties(id))
                    .setParameters(RaftRpc.parameters(port))
                    .build();
            servers.addFirst(server);
        }
        for (var server : servers) {
            server.start();
            followers.add(server.getDivision(GROUP));
        }
        leader = followers.removeLast();
        await(() -> leader.getInfo().isLeaderReady());
    }

    /** Only node 1 starts an election in the time of a test. */
    private RaftProperties properties(int id) {
        var properties = new RaftProperties();
        RaftServerConfigKeys.setStorageDir(
                properties, List.of(directory.resolve("node-" + id).toFile()));
        RaftConfigKeys.Rpc.setType(properties, new RaftRpc());
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, TimeDuration.valueOf(60, TimeUnit.SECONDS));
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, TimeDuration.valueOf(61, TimeUnit.SECONDS));
        if (id == 1) {
            RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, TimeDuration.ONE_SECOND);
            RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, TimeDuration.valueOf(2, TimeUnit.SECONDS));
        }
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false);
        return properties;
    }

    @AfterEach
    void stop() throws IOException {
        for (var server : servers.reversed()) {
            server.close();
        }
    }

    @Test
    void aLeaderStepsDownWithoutWaitingForItsAppenders() throws IOException {
        var appender = Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().contains("PeerAppender"))
                .findFirst()
                .orElseThrow();
        try (var _ = ((RaftLogBase) leader.getRaftLog()).writeLock()) {
            // Given: an appender that waits for a lock of the thread that steps down
            await(() -> {
                boolean blocked = LockSupport.getBlocker(appender) instanceof AbstractOwnableSynchronizer;
                LockSupport.unpark(appender);
                return blocked;
            });

            // When, then
            assertFalse(SteppingDown.waitsUnderTheMonitor(leader));
        }
    }

    @Test
    void whenTheFasterFollowerStallsTheDeferredOneCompletesTheMajority() throws Exception {
        // Given: no heartbeats, each of which would end a deferral
        var over = new CompletableFuture<Void>();
        ((PeerServer) leader.getRaftServer().getServerRpc()).watch().after(0, over::join);
        try {
            for (int round = 0; round < 20; round++) {
                var faster = streamUntilOneIsDeferred();

                // When, Then: sooner than an idle appender wakes up
                synchronized (faster) {
                    assertTrue(submit(LARGE).get(4, TimeUnit.SECONDS).isSuccess());
                }
            }
        } finally {
            over.complete(null);
        }
    }

    /** Commits entries until one has been sent to only one follower, and returns that follower. */
    private RaftServer.Division streamUntilOneIsDeferred() throws Exception {
        while (true) {
            long index = committed(submit(LARGE));
            // Two entries behind, because the sending of one may just be late.
            if (Arrays.stream(leader.getInfo().getFollowerNextIndices()).anyMatch(next -> next < index)) {
                return Collections.max(
                        followers,
                        Comparator.comparingLong(
                                follower -> follower.getRaftLog().getNextIndex()));
            }
        }
    }

    /**
     * Whatever is deferred: one stalled follower stops no commit, two stop all, and in the end both have all entries.
     */
    @Test
    @Tag("long")
    void aDeferralChangesNoOutcome() throws Exception {
        long seed = Long.getLong("takhin.seed", 42);
        System.out.println("seed " + seed);
        var random = new Random(seed);
        for (int round = 0; round < 40; round++) {
            long last = stream(random);
            switch (random.nextInt(3)) {
                case 0 ->
                    await(() -> followers.stream()
                            .allMatch(follower -> follower.getInfo().getLastAppliedIndex() == last));
                case 1 -> {
                    // A server handles no request while another thread holds its monitor.
                    var stalled = followers.get(random.nextInt(2));
                    synchronized (stalled) {
                        var _ = stream(random);
                    }
                }
                default -> assertWaitsForAFollower();
            }
        }
    }

    private void assertWaitsForAFollower() throws Exception {
        var first = followers.getFirst();
        var second = followers.getLast();
        CompletableFuture<RaftClientReply> reply;
        synchronized (first) {
            synchronized (second) {
                reply = submit(LARGE);
                LockSupport.parkNanos(Deferral.WAIT_NANOS_MAX / 2);
                assertFalse(reply.isDone());
            }
            var _ = committed(reply);
        }
    }

    /** Commits some entries, mostly large ones, with up to three in flight. Returns the index of the last. */
    private long stream(Random random) throws Exception {
        long last = -1;
        for (int n = random.nextInt(1, 15); n > 0; n--) {
            var replies = new ArrayList<CompletableFuture<RaftClientReply>>();
            for (int inFlight = Math.max(1, random.nextInt(-3, 4)); inFlight > 0; inFlight--) {
                replies.add(submit(random.nextInt(20) == 0 ? 100 : random.nextInt(LARGE / 4, 2 * LARGE)));
            }
            last = committed(replies.getLast());
        }
        return last;
    }

    private CompletableFuture<RaftClientReply> submit(int bytes) throws IOException {
        return ((RaftClientAsynchronousProtocol) leader)
                .submitClientRequestAsync(RaftClientRequest.newBuilder()
                        .setClientId(client)
                        .setServerId(leader.getId())
                        .setGroupId(GROUP)
                        .setCallId(++calls)
                        .setMessage(Message.valueOf(ByteString.copyFrom(new byte[bytes])))
                        .setType(RaftClientRequest.writeRequestType())
                        .build());
    }

    private static long committed(CompletableFuture<RaftClientReply> submitted) throws Exception {
        var reply = submitted.get(30, TimeUnit.SECONDS);
        assertTrue(reply.isSuccess(), reply::toString);
        return reply.getLogIndex();
    }

    private static void await(BooleanSupplier condition) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() - deadline < 0, "timed out");
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
        }
    }
}
