package io.takhin.raft.peer;

import io.takhin.raft.RaftMember;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses how this node connects to each peer: directly, or through a third member, the relay, if only the link between
 * the two has failed. Raft keeps its leaders when one link fails, but the two nodes would miss the entries, the status
 * and the forwarded requests of each other. With a relay, nothing above the connections has to handle such a partial
 * partition.
 *
 * <p>A route changes only if the peer has not answered on any connection, completes a handshake through a relay, and
 * then does not complete one on the present route. So a peer that is slow or paused is not mistaken for a failed link.
 * A change closes all connections to the peer, whose pending requests fail with an unknown outcome. Each of the two
 * nodes decides about the connections that it opens. Thread-safe.
 */
public final class PeerRoutes {

    private static final Logger LOG = LoggerFactory.getLogger(PeerRoutes.class);

    /** How long a peer may take for an answer or a handshake before its route is considered possibly broken. */
    static final Duration ANSWER_TIMEOUT = Duration.ofMillis(300);

    /**
     * The first timeout of a handshake through a relay, which takes several round trips. It doubles with each search
     * that finds no relay, so that one is found on an overloaded machine or a slow network as well.
     */
    private static final Duration RELAY_TIMEOUT = Duration.ofSeconds(1);

    private static final int DOUBLINGS_MAX = 3;

    /** On a slow machine or network, a direct handshake may take this many times as long as the relayed one did. */
    private static final int SLOWNESS_FACTOR = 3;

    private static final int RELAYS_TRIED_MAX = 3;

    /**
     * The pause after a search that found no relay. Handshakes cost CPU time, and a peer that stays silent is probably
     * down or overloaded.
     */
    private static final Duration SEARCH_INTERVAL = Duration.ofSeconds(2);

    /**
     * The number of consecutive direct handshakes after which the route becomes direct again, so that a flapping link
     * is not used.
     */
    static final int HANDSHAKES_TO_RETURN = 3;

    private final Map<Integer, Route> routes = new ConcurrentHashMap<>();
    private volatile Supplier<List<RaftMember>> members = List::of;

    /** Tries a handshake with the peer. Blocks. */
    @FunctionalInterface
    interface Probe {

        /** Whether the handshake was completed in time, through {@code relay}, or directly if it is null. */
        boolean reaches(@Nullable RaftMember relay, Duration timeout);
    }

    /** Starts with direct routes, and relays for nobody. */
    public PeerRoutes() {}

    /** Sets the source of the cluster's members. This node relays connections to them, and to no other address. */
    public void members(Supplier<List<RaftMember>> source) {
        members = source;
    }

    /**
     * The member that another node wants to reach through this one.
     *
     * @throws PeerRefusalException if there is none with this id
     */
    RaftMember member(int id) throws PeerRefusalException {
        return members.get().stream()
                .filter(member -> member.id() == id)
                .findFirst()
                .orElseThrow(() -> new PeerRefusalException("node " + id + " is not a member of this cluster"));
    }

    /** Maps the node id of each member that is reached through a relay to the node id of that relay. */
    public Map<Integer, Integer> relayed() {
        var relayed = new TreeMap<Integer, Integer>();
        routes.forEach((id, route) -> {
            var relay = route.relay;
            if (relay != null && members.get().stream().anyMatch(member -> member.id() == id)) {
                relayed.put(id, relay.id());
            }
        });
        return relayed;
    }

    /** Forgets the routes to these nodes once their connections are closed. */
    public void forget(Predicate<Integer> nodes) {
        routes.values()
                .removeIf(route ->
                        nodes.test(route.peer) && route.connections.stream().noneMatch(PeerConnection::isOpen));
    }

    Route to(int peer) {
        return routes.computeIfAbsent(peer, Route::new);
    }

    /** The route to one peer, and the connections on it. */
    final class Route {

        private final int peer;
        private final Set<PeerConnection> connections = ConcurrentHashMap.newKeySet();
        private final AtomicBoolean checking = new AtomicBoolean();
        private volatile @Nullable RaftMember relay;

        /** The number of failed searches for a relay since the peer last answered directly. */
        private final AtomicInteger failedSearches = new AtomicInteger();

        // Used only by the thread that has set {@code checking}.
        private int directHandshakes;
        private long nextSearchNanos = System.nanoTime();

        private Route(int peer) {
            this.peer = peer;
        }

        /** The relay for new connections, null for none. */
        @Nullable
        RaftMember relay() {
            return relay;
        }

        /**
         * Tracks a connection that was opened through a relay, or directly if {@code through} is null. Closes it if the
         * route has changed meanwhile.
         */
        void add(PeerConnection connection, @Nullable RaftMember through) {
            connections.removeIf(known -> !known.isOpen());
            connections.add(connection);
            if (!Objects.equals(through, relay)) {
                connection.close();
            }
        }

        /**
         * Whether the route is direct and the peer has answered, so that {@link #check} has nothing to do. If so,
         * resets the timeout of the next relay search.
         */
        boolean confirmDirect(long sinceNanos) {
            boolean works = relay == null && hasAnswered(sinceNanos);
            if (works) {
                failedSearches.set(0);
            }
            return works;
        }

        private Duration relayTimeout() {
            return RELAY_TIMEOUT.multipliedBy(1L << Math.min(failedSearches.get(), DOUBLINGS_MAX));
        }

        private boolean hasAnswered(long sinceNanos) {
            return connections.stream().anyMatch(connection -> connection.hasAnswerSince(sinceNanos));
        }

        /**
         * Changes the route if necessary. Blocks for a few seconds at most; returns at once if another check is
         * running.
         *
         * @param sinceNanos the peer should have answered since then
         * @param relays the members that may relay, the most promising first
         */
        void check(long sinceNanos, List<RaftMember> relays, Probe probe) {
            if (!checking.compareAndSet(false, true)) {
                return;
            }
            try {
                if (relay != null) {
                    checkRelayed(sinceNanos, probe);
                }
                if (relay == null
                        && !hasAnswered(sinceNanos)
                        && sinceNanos + ANSWER_TIMEOUT.toNanos() - nextSearchNanos >= 0) {
                    var candidates = relays.stream()
                            .filter(other -> other.id() != peer && to(other.id()).relay == null)
                            .limit(RELAYS_TRIED_MAX)
                            .toList();
                    search(sinceNanos, candidates, probe);
                    if (relay == null && !candidates.isEmpty()) {
                        nextSearchNanos = System.nanoTime() + SEARCH_INTERVAL.toNanos();
                        failedSearches.incrementAndGet();
                    }
                }
            } finally {
                checking.set(false);
            }
        }

        private void checkRelayed(long sinceNanos, Probe probe) {
            if (!hasAnswered(sinceNanos) && !probe.reaches(relay, relayTimeout()) && !hasAnswered(sinceNanos)) {
                LOG.atInfo().addKeyValue("node", peer).log("A node is no longer reachable through its relay");
                use(null);
                return;
            }
            directHandshakes = probe.reaches(null, RELAY_TIMEOUT) ? directHandshakes + 1 : 0;
            if (directHandshakes >= HANDSHAKES_TO_RETURN) {
                LOG.atInfo().addKeyValue("node", peer).log("A node is reachable directly again");
                use(null);
            }
        }

        private void search(long sinceNanos, List<RaftMember> candidates, Probe probe) {
            for (var candidate : candidates) {
                long startNanos = System.nanoTime();
                boolean reached = probe.reaches(candidate, relayTimeout());
                if (hasAnswered(sinceNanos)) {
                    return;
                }
                if (reached) {
                    var timeout = Duration.ofNanos(
                            Math.max(ANSWER_TIMEOUT.toNanos(), SLOWNESS_FACTOR * (System.nanoTime() - startNanos)));
                    if (!probe.reaches(null, timeout) && !hasAnswered(sinceNanos)) {
                        LOG.atWarn()
                                .addKeyValue("node", peer)
                                .addKeyValue("relay", candidate.id())
                                .log("The link to a node has failed; another member relays its connections");
                        use(candidate);
                    }
                    return;
                }
            }
        }

        private void use(@Nullable RaftMember next) {
            relay = next;
            directHandshakes = 0;
            // A copy, because callers that are woken up open new connections at once.
            List.copyOf(connections).forEach(PeerConnection::close);
        }
    }
}
