package io.takhin.daemon.cluster.admission;

import io.takhin.daemon.cluster.status.NodeStatus;
import io.takhin.raft.peer.PeerIdentity;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Remembers which process each member is, and how much of each Raft log its disk is known to have. That detects two
 * ways of breaking Raft's assumptions. A second process with the identity of a running member runs on a copy of its
 * data directory. A member whose logs end before what it is known to have runs on an older disk image. Both are
 * refused, unless the member has noticed the loss itself. Thread-safe.
 */
final class MemberProcesses {

    /**
     * The reason for refusing a member that is starting. This refusal is temporary, and is not reported as a problem.
     */
    static final String STARTING = "its Raft logs are not open yet";

    /** The refusal that can make a node exit. Its text is part of the protocol. */
    private static final Pattern OLDER_DISK =
            Pattern.compile("returned with an older disk: it has (\\S+) up to entry -?\\d+, but had (\\d{1,18})");

    /** A process without contact for this long can be replaced by another process of the same node. */
    private static final long ALIVE_NANOS = 3_000_000_000L;

    private final Map<Integer, KnownProcess> processes = new ConcurrentHashMap<>();

    /**
     * The process of a member.
     *
     * @param start the random id of the process
     * @param incarnation the incarnation of its directory
     * @param sessions its open connections to this node
     * @param lastContactNanos time of the last contact
     * @param committed the commit index it knew, by group
     * @param canLead whether it said that it can lead
     */
    private record KnownProcess(
            String start,
            String incarnation,
            String address,
            int sessions,
            long lastContactNanos,
            Map<String, Long> committed,
            boolean canLead) {

        boolean isAlive() {
            return sessions > 0 && System.nanoTime() - lastContactNanos < ALIVE_NANOS;
        }

        KnownProcess with(int newSessions) {
            return new KnownProcess(start, incarnation, address, newSessions, System.nanoTime(), committed, canLead);
        }

        KnownProcess with(NodeStatus status) {
            // Data groups that the member no longer has a replica of are forgotten.
            var newest = new HashMap<>(status.committed());
            newest.replaceAll((group, index) -> Math.max(index, committed.getOrDefault(group, index)));
            return new KnownProcess(
                    start,
                    incarnation,
                    address,
                    sessions,
                    System.nanoTime(),
                    newest,
                    status.condition().canLead());
        }

        KnownProcess holds(String group, long index) {
            var newest = new HashMap<>(committed);
            newest.merge(group, index, Math::max);
            return new KnownProcess(start, incarnation, address, sessions, lastContactNanos, newest, canLead);
        }
    }

    /**
     * Checks the process of a member and remembers it if it is admitted.
     *
     * @param reached whether it answered at the member's expected address, so that no other process can be the member
     * @return why it is refused, empty if it is admitted
     */
    String check(PeerIdentity peer, boolean reached) {
        var refusal = new AtomicReference<>("");
        processes.compute(peer.nodeId(), (_, known) -> {
            if (known == null || !known.incarnation.equals(peer.incarnation())) {
                return processOf(peer, Map.of());
            }
            if (known.start.equals(peer.start())) {
                return known;
            }
            var had = new HashMap<>(known.committed);
            peer.suspectLogs().forEach(had::remove);
            var lost = lost(had, peer.lastEntries());
            // Check for lost entries first, so that a node started on the outdated directory of a moved member exits,
            // even while that member is running.
            if (lost.isPresent()) {
                refusal.set("node " + peer.nodeId() + " at " + peer.address() + " returned with an older disk: it has "
                        + lost.get()
                        + "; unless it has received those entries since, it exits and prints the next step");
                return known;
            }
            if (known.isAlive() && !reached) {
                refusal.set(copyOf(peer.nodeId(), known.address));
                return known;
            }
            if (peer.lastEntries().isEmpty() && !known.committed.isEmpty()) {
                refusal.set("node " + peer.nodeId() + " is starting: " + STARTING);
                return known;
            }
            return processOf(peer, had);
        });
        return Objects.requireNonNullElse(refusal.get(), "");
    }

    /**
     * Whether a node is refused for entries that it has acknowledged, and still lacks them. The refusal alone does not
     * prove a loss: a node that is catching up can acknowledge entries after it has sent its handshake, and the
     * leader's report of those entries can overtake the handshake.
     */
    static boolean provesLoss(String refusal, PeerIdentity refused) {
        var found = OLDER_DISK.matcher(refusal);
        return found.find()
                && !refused.suspectLogs().contains(found.group(1))
                && lost(Map.of(found.group(1), Long.valueOf(found.group(2))), refused.lastEntries())
                        .isPresent();
    }

    private static KnownProcess processOf(PeerIdentity peer, Map<String, Long> committed) {
        return new KnownProcess(
                peer.start(), peer.incarnation(), peer.address(), 0, System.nanoTime(), committed, false);
    }

    /** Why a copy of a running member is refused, for users. */
    static String copyOf(int nodeId, String address) {
        return "node " + nodeId + " already runs at " + address
                + "; if this lasts, a copy of its data directory was started elsewhere; to use the copy's machine"
                + " as a separate node, reset the directory there and start it with another id";
    }

    /**
     * Describes the entries that a member's logs have lost, for users. A data group that is missing entirely does not
     * count, because the member may have removed its replica. An outdated disk is still detected: if it predates the
     * replica, it also lacks the metadata entry that placed the replica on the node.
     */
    private static Optional<String> lost(Map<String, Long> had, Map<String, Long> has) {
        return had.entrySet().stream()
                .filter(group -> has.getOrDefault(group.getKey(), Long.MAX_VALUE) < group.getValue())
                .map(group ->
                        group.getKey() + " up to entry " + has.get(group.getKey()) + ", but had " + group.getValue())
                .findFirst();
    }

    /** Records that a member has opened (1) or closed (-1) connections to this node. */
    void connected(PeerIdentity peer, int change) {
        processes.computeIfPresent(
                peer.nodeId(),
                (_, known) -> known.start.equals(peer.start()) ? known.with(known.sessions + change) : known);
    }

    /**
     * Records whether a member can lead, and up to which log index it and its followers are known to have entries on
     * disk.
     */
    void statusReceived(NodeStatus status) {
        processes.computeIfPresent(
                status.nodeId(), (_, known) -> known.start.equals(status.start()) ? known.with(status) : known);
        for (var led : status.led()) {
            long committed = status.committed().getOrDefault(led.group(), -1L);
            for (var follower : led.followers()) {
                // A new leader may truncate entries after the commit index.
                long kept = Math.min(committed, follower.matchIndex());
                processes.computeIfPresent(follower.nodeId(), (_, known) -> known.holds(led.group(), kept));
            }
        }
    }

    /** Whether the current process of a member said that it can lead. True until it has connected. */
    boolean canLead(int nodeId) {
        var known = processes.get(nodeId);
        return known == null || known.canLead;
    }

    /** Forgets the matching nodes, unless they are still connected. */
    void forget(Predicate<Integer> nodes) {
        processes.entrySet().removeIf(each -> each.getValue().sessions <= 0 && nodes.test(each.getKey()));
    }
}
