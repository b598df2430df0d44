package io.takhin.daemon.cluster.status;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.net.NodeTls;
import io.takhin.daemon.cluster.RaftOptions;
import io.takhin.daemon.cluster.node.IdleRaftGroups;
import io.takhin.daemon.cluster.node.NoMessages;
import io.takhin.daemon.cluster.node.NodeIdentity;
import io.takhin.daemon.cluster.node.RaftGroupDirectories;
import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.daemon.cluster.propose.Peers;
import io.takhin.daemon.port.NodeTime;
import io.takhin.junit.process.FreePorts;
import io.takhin.raft.RaftMember;
import io.takhin.raft.group.RatisNode;
import io.takhin.raft.peer.PeerClient;
import io.takhin.raft.peer.PeerGate;
import io.takhin.raft.peer.PeerIdentity;
import io.takhin.raft.peer.PeerMessage;
import io.takhin.raft.peer.PeerMessenger;
import io.takhin.raft.peer.PeerPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

class MemberMonitorTest {

    private static final String CLUSTER = "dGFraGluLXRlc3QtY2x1cw";
    private static final RaftGroupIds IDS = new RaftGroupIds(CLUSTER, 1);

    private static final PeerGate GATE = PeerGate.open(PeerIdentity.joining(1, "127.0.0.1:1"));

    @TempDir
    Path directory;

    private final BlockingQueue<Boolean> sent = new LinkedBlockingQueue<>();

    /** Runs a test with the monitor of node 1, whose fellow voter 2 has a port. */
    private void withMonitor(int otherPort, Duration silenceMax, Consumer<MemberMonitor> test) throws IOException {
        var address = "127.0.0.1:" + FreePorts.next();
        var voters = Map.of(1, address, 2, "127.0.0.1:" + otherPort);
        var options = new RaftOptions(
                1,
                address,
                address,
                CLUSTER,
                false,
                1,
                voters,
                directory,
                2,
                1,
                RaftOptions.Tuning.DEFAULT,
                NodeTls.NONE);
        NodeIdentity.claim(options);
        new RaftGroupDirectories(options, IDS).create();
        var groups = IdleRaftGroups.of(IDS, directory);
        var port = new PeerPort(options.listenAddress());
        port.serve(GATE, new NoMessages());
        var client = new PeerClient(GATE);
        try (var node = new RatisNode(options.server(), groups, port, client);
                var peers = new Peers(new Recording(client, sent), NodeTime.SYSTEM)) {
            node.start();
            test.accept(new MemberMonitor(node.replica(groups.getFirst()), peers, silenceMax, _ -> {}));
        }
    }

    @Test
    void takesANodeForDeadOnceNobodyListensAtItsAddress() throws IOException {
        // Given: a node that was reachable a moment ago and has stopped
        withMonitor(FreePorts.next(), Duration.ofHours(1), watch -> {
            // A new leader of a data group has not heard from it, whatever time it reports.
            watch.followersAnswered(List.of(
                    new NodeStatus.Led("data-0", 9, List.of(new NodeStatus.Follower(2, -1, 1200)), 2, null, null)));
            assertFalse(watch.alive(2));
            watch.followersAnswered(List.of(
                    new NodeStatus.Led("metadata", 0, List.of(new NodeStatus.Follower(2, 0, 0)), 1, null, null)));
            assertTrue(watch.alive(2));

            // When
            watch.refresh(Duration.ofSeconds(30));

            // Then: it counts as unreachable without a timeout
            assertFalse(watch.alive(2));
            assertTrue(watch.alive(1));
        });
    }

    @Test
    void asksANodeWhosePortWasClosedWhetherItHasReturned() throws IOException {
        int otherPort = FreePorts.next();
        withMonitor(otherPort, Duration.ofHours(1), watch -> {
            // Given
            watch.refresh(Duration.ofSeconds(30));

            // When: during the backoff of the connection, requests fail without an attempt to connect
            whileListening(otherPort, () -> {
                long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
                do {
                    sent.clear();
                    watch.confirm().get(30, TimeUnit.SECONDS);
                } while (!sent.contains(true) && System.nanoTime() - deadlineNanos < 0);
            });
        });
    }

    @Test
    void aRefreshReachesANodeThatHasStartedSinceAFailedRequest() throws IOException {
        int otherPort = FreePorts.next();
        withMonitor(otherPort, Duration.ofHours(1), watch -> {
            // Given
            watch.query(2);
            assertDoesNotThrow(() -> assertEquals(false, sent.poll(30, TimeUnit.SECONDS)));

            // When
            whileListening(otherPort, () -> watch.refresh(PeerMessenger.RECONNECT_BACKOFF.multipliedBy(2)));
        });
    }

    /** Runs an action while a port accepts connections, and asserts that the monitor sends a request there. */
    private void whileListening(int port, Executable action) {
        assertDoesNotThrow(() -> {
            try (var _ = new ServerSocket(port, 10, InetAddress.getLoopbackAddress())) {
                action.execute();
                while (!Objects.requireNonNull(sent.poll(10, TimeUnit.SECONDS), "no request was sent")) {
                    // An attempt from before the port was open.
                }
            }
        });
    }

    /** Records whether each message has found a connection. */
    private record Recording(PeerClient client, BlockingQueue<Boolean> sent) implements PeerMessenger {

        @Override
        public PeerIdentity identify(RaftMember peer, Duration timeout) throws IOException {
            return client.identify(peer, timeout);
        }

        @Override
        public CompletableFuture<byte[]> send(RaftMember peer, PeerMessage message) {
            var answer = client.send(peer, message);
            sent.add(!answer.isDone());
            return answer;
        }

        @Override
        public void close() {
            client.close();
        }
    }

    @Test
    void noticesAVoterThatRepliesToItsLeaderButSendsNoStatus() throws IOException {
        var silenceMax = Duration.ofSeconds(1);
        var replied =
                List.of(new NodeStatus.Led("metadata", 0, List.of(new NodeStatus.Follower(2, 0, 0)), 1, null, null));
        try (var silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            withMonitor(silent.getLocalPort(), silenceMax, watch -> {
                // Given
                watch.followersAnswered(replied);
                assertFalse(watch.withholdsStatus(2));

                // When
                watch.refresh(silenceMax.multipliedBy(2));
                watch.followersAnswered(replied);

                // Then
                assertTrue(watch.withholdsStatus(2));
            });
        }
    }
}
