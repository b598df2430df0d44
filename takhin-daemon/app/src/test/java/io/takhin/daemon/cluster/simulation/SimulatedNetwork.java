package io.takhin.daemon.cluster.simulation;

import io.takhin.raft.RaftMember;
import io.takhin.raft.peer.PeerGate;
import io.takhin.raft.peer.PeerIdentity;
import io.takhin.raft.peer.PeerMessage;
import io.takhin.raft.peer.PeerMessenger;
import io.takhin.raft.peer.PeerNotReadyException;
import io.takhin.raft.peer.UnknownRaftGroupException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/** The links between the machines. Each delivers in order after a delay, or loses everything while it is cut. */
final class SimulatedNetwork {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private static final long RELAYED_AFTER_MS = 1_500;

    private record Link(int from, int to) {}

    private final EventLoop loop;
    private final SimulatedCluster cluster;
    private final Map<Link, Long> cutMs = new HashMap<>();
    private final Map<Link, Long> lastArrivalNanos = new HashMap<>();
    private final Set<Integer> slow = new HashSet<>();
    private final Set<Integer> withoutMetadata = new HashSet<>();
    private boolean refusesWhereCut;

    SimulatedNetwork(EventLoop loop, SimulatedCluster cluster) {
        this.loop = loop;
        this.cluster = cluster;
    }

    static String address(int node) {
        return "db" + node + ":7000";
    }

    private static int node(RaftMember peer) {
        return Integer.parseInt(peer.address().substring(2, peer.address().indexOf(':')));
    }

    void cut(int one, int other) {
        cutMs.putIfAbsent(new Link(one, other), loop.nowMs());
        cutMs.putIfAbsent(new Link(other, one), loop.nowMs());
    }

    /** Lets cut links refuse connections from now on, as a firewall may. */
    void refuseWhereCut() {
        refusesWhereCut = true;
    }

    /** Delays all messages to a node, so that it lags without becoming unreachable. */
    void slowDown(int node) {
        slow.add(node);
    }

    /** Loses the Raft messages of the metadata group to a node, as if that one connection was stuck. */
    void withholdMetadata(int node) {
        withoutMetadata.add(node);
    }

    boolean withholds(UUID group, int to) {
        return withoutMetadata.contains(to)
                && group.equals(
                        cluster.id(cluster.metadataGroup(), cluster.machine(to).epoch()));
    }

    void heal() {
        withoutMetadata.clear();
        cutMs.clear();
        slow.clear();
    }

    /** Whether messages arrive, directly or through a node that relays them. */
    boolean connects(int from, int to) {
        var sinceMs = cutMs.get(new Link(from, to));
        return sinceMs == null
                || (loop.nowMs() - sinceMs > RELAYED_AFTER_MS
                        && cluster.machines(SimulatedMachine::isActive).stream()
                                .map(SimulatedMachine::id)
                                .anyMatch(relay -> !cutMs.containsKey(new Link(from, relay))
                                        && !cutMs.containsKey(new Link(relay, to))));
    }

    boolean isHealthy() {
        return cutMs.isEmpty() && slow.isEmpty() && withoutMetadata.isEmpty();
    }

    /** Runs an action in the process that another node has now, unless the message is lost. */
    void send(int from, int to, Runnable action) {
        var receiver = cluster.machine(to);
        if (receiver.isRunning() && connects(from, to)) {
            var delay = slow.contains(to) ? loop.between(100, 450) : loop.between(0, 2);
            long arrival = lastArrivalNanos.merge(new Link(from, to), loop.nanoTime() + delay.toNanos(), Math::max);
            receiver.process().schedule(Duration.ofNanos(arrival - loop.nanoTime()), action);
        }
    }

    /** Sends a request from the present process of a node; the reply fails as that of a real connection does. */
    <T> CompletableFuture<T> call(int from, int to, Callable<CompletableFuture<T>> request) {
        var receiver = cluster.machine(to);
        if (connects(from, to) ? receiver.refusesConnections() : refusesWhereCut) {
            return CompletableFuture.failedFuture(new ConnectException("Connection refused"));
        }
        var caller = cluster.machine(from).process();
        var reply = new CompletableFuture<T>();
        caller.schedule(TIMEOUT, () -> {
            if (!reply.isDone()) {
                reply.completeExceptionally(new TimeoutException("no answer within " + TIMEOUT.toSeconds() + " s"));
            }
        });
        send(from, to, () -> {
            var _ = answer(request)
                    .whenComplete((value, failure) -> send(
                            to,
                            from,
                            () -> caller.run(() -> {
                                if (failure == null) {
                                    reply.complete(value);
                                } else {
                                    reply.completeExceptionally(received(failure));
                                }
                            })));
        });
        return reply;
    }

    private <T> CompletableFuture<T> answer(Callable<CompletableFuture<T>> request) {
        try {
            return request.call();
        } catch (Exception e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** The failure as the caller gets it. An unchecked exception in a handler is a bug. */
    private IOException received(Throwable failure) {
        var cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if ((cause instanceof RuntimeException && !(cause instanceof UncheckedIOException)) || cause instanceof Error) {
            loop.fail("the handler of a request failed: " + cause, cause);
        }
        return cause instanceof UnknownRaftGroupException || cause instanceof PeerNotReadyException
                ? (IOException) cause
                : new IOException(cause.getMessage());
    }

    /** The connections of a node for the messages that Raft does not send itself. */
    PeerMessenger messenger(int from, PeerGate gate) {
        var self = gate.self();
        return new PeerMessenger() {
            @Override
            public PeerIdentity identify(RaftMember peer, Duration timeout) throws IOException {
                int to = node(peer);
                try {
                    return cluster.machine(from)
                            .process()
                            .get(
                                    call(
                                            from,
                                            to,
                                            () -> CompletableFuture.completedFuture(
                                                    cluster.machine(to).identity())),
                                    timeout);
                } catch (ExecutionException | TimeoutException | InterruptedException e) {
                    throw new IOException(String.valueOf(e.getMessage()), e);
                }
            }

            @Override
            public CompletableFuture<byte[]> send(RaftMember peer, PeerMessage message) {
                int to = node(peer);
                var content = ByteBuffer.allocate(message.content().remaining())
                        .put(message.content().duplicate())
                        .flip();
                var copy = new PeerMessage(message.kind(), message.group(), content);
                return call(from, to, () -> cluster.machine(to).answer(copy, self));
            }

            @Override
            public void close() {
                // There are no connections to close.
            }
        };
    }
}
