package io.takhin.daemon.cluster.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.json.RecordJson;
import io.takhin.daemon.cluster.propose.CommandOrder;
import io.takhin.daemon.cluster.propose.Peers;
import io.takhin.daemon.cluster.propose.ProposalReply;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.replica.CommandReply;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.NodeTime;
import io.takhin.raft.RaftMember;
import io.takhin.raft.peer.PeerIdentity;
import io.takhin.raft.peer.PeerMessage;
import io.takhin.raft.peer.PeerMessenger;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A follower forwards commands, one after the other, over links that delay messages, while the leaders change. */
class DelayedCommandsTest {

    private static final long SEED = Long.getLong("takhin.seed", 1);
    private static final int COMMANDS = 60;

    private final Cluster cluster = new Cluster();

    @Test
    void noAttemptOfACommandIsAppendedAfterALaterCommand() {
        // Given
        try (var peers = new Peers(cluster, NodeTime.SYSTEM)) {
            var client = new RaftGroupClient(cluster, _ -> CompletableFuture.failedFuture(new AssertionError()), peers);

            // When
            for (int i = 0; i < COMMANDS; i++) {
                var outcome = client.command(ByteBuffer.allocate(4).putInt(0, i), Duration.ofSeconds(30));
                assertInstanceOf(Outcome.Done.class, outcome.join(), "seed " + SEED);
            }
        }

        // Then
        assertTrue(cluster.lateDeliveries > 0, "seed " + SEED + " delays nothing");
        assertEquals(cluster.log.stream().sorted().toList(), cluster.log, "seed " + SEED);
        assertEquals(COMMANDS, cluster.log.stream().distinct().count(), "seed " + SEED);
    }

    @Test
    void noAttemptBeginsAfterItsCallerHasAbandonedTheCommand() {
        // Given
        var random = new Random(SEED);
        var acknowledged = new ArrayList<Integer>();
        var refused = new ArrayList<Integer>();
        try (var peers = new Peers(cluster, NodeTime.SYSTEM)) {
            var client = new RaftGroupClient(cluster, _ -> CompletableFuture.failedFuture(new AssertionError()), peers);

            // When: each caller leaves after a random number of attempts
            for (int i = 0; i < COMMANDS; i++) {
                int leavesAt = cluster.attempts + random.nextInt(3);
                var how = new ChangeOptions(false, Duration.ofSeconds(30), () -> cluster.attempts >= leavesAt);
                var outcome = client.command(ByteBuffer.allocate(4).putInt(0, i), how, RaftGroupClient.UNKNOWN)
                        .join();
                assertTrue(cluster.attempts <= leavesAt, "seed " + SEED + ", command " + i);
                if (outcome instanceof Outcome.Done<?>) {
                    acknowledged.add(i);
                } else if (outcome instanceof Outcome.Rejected<?>) {
                    refused.add(i);
                }
            }
        }

        // Then
        assertTrue(acknowledged.size() + refused.size() < COMMANDS, "seed " + SEED + " has no unknown outcome");
        assertTrue(cluster.log.containsAll(acknowledged), "seed " + SEED);
        assertEquals(List.of(), refused.stream().filter(cluster.log::contains).toList(), "seed " + SEED);
        assertEquals(cluster.log.stream().sorted().toList(), cluster.log, "seed " + SEED);
    }

    /** Two possible leaders and the network to them. The client's attempts do not overlap, so it needs no lock. */
    private static final class Cluster implements LeaderAccess, PeerMessenger {

        private record Delayed(int node, ByteBuffer proposal) {}

        private final Random random = new Random(SEED);
        private final List<CommandOrder> orders = List.of(new CommandOrder(), new CommandOrder());
        private final List<Delayed> delayed = new ArrayList<>();
        private final List<Integer> log = new ArrayList<>();
        private long term = 1;
        private int lateDeliveries;
        private int attempts;

        private int leader() {
            return (int) (term % 2);
        }

        @Override
        public CompletableFuture<byte[]> send(RaftMember peer, PeerMessage message) {
            attempts++;
            if (random.nextInt(3) == 0) {
                delayed.add(new Delayed(peer.id(), message.content()));
                term += random.nextInt(3);
                return CompletableFuture.failedFuture(new IOException("the link is broken"));
            }
            var reply = deliver(peer.id(), message.content());
            if (!delayed.isEmpty() && random.nextInt(3) == 0) {
                var late = delayed.remove(random.nextInt(delayed.size()));
                if (late.node() == leader()) {
                    lateDeliveries++;
                    var _ = deliver(late.node(), late.proposal());
                }
            }
            return reply.thenApply(ProposalReply::toBytes);
        }

        private CompletableFuture<Outcome<byte[]>> deliver(int node, ByteBuffer proposal) {
            return orders.get(node).admit(proposal, term, command -> {
                log.add(command.getInt(command.position()));
                var reply = new CommandReply(null, null, 0, log.size());
                return CompletableFuture.completedFuture(Outcome.done(RecordJson.toBytes(reply)));
            });
        }

        @Override
        public OptionalLong replicaTerm() {
            return OptionalLong.of(term);
        }

        @Override
        public Optional<RaftMember> leaderMember() {
            return Optional.of(new RaftMember(leader(), "127.0.0.1:7000"));
        }

        @Override
        public UUID id() {
            return new UUID(0, 0);
        }

        @Override
        public String name() {
            return "metadata";
        }

        @Override
        public int nodeId() {
            return 2;
        }

        @Override
        public boolean leads() {
            return false;
        }

        @Override
        public CompletableFuture<Boolean> awaitCommitted(Duration timeout) {
            throw new UnsupportedOperationException();
        }

        @Override
        public PeerIdentity identify(RaftMember peer, Duration timeout) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {}
    }
}
