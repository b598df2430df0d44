package io.takhin.daemon.core.placement;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Decides which nodes vote in the metadata group, so that no rack holds its majority. The surplus nodes of a rack that
 * has at least half of all nodes become <em>standbys</em>: they replicate the metadata without a vote, and host and
 * lead data groups like every voter. Pure.
 *
 * <p>There are standbys only while that helps. Every node must have a rack, and the nodes that are present must be in
 * at least three; otherwise every present node gets its vote back. A standby also takes over the vote of a node that is
 * absent or leaving.
 *
 * @param nodes the voters and standbys
 * @param leader the id of the metadata leader, which keeps its vote
 */
public record MetadataVotes(List<Node> nodes, int leader) {

    /**
     * The minimum number of racks for standbys. With fewer racks, one rack holds at least half of any choice of voters.
     */
    private static final int RACKS_MIN = 3;

    /** Whether a node can use a vote. */
    public enum Presence {
        /** The node is reachable. */
        PRESENT,
        /**
         * The node has been unreachable for a few seconds. No votes are changed until it counts as present or absent.
         */
        SILENT,
        /** The node has been unreachable for longer, or is unreachable while it is being emptied. */
        ABSENT,
        /** The node is reachable and is being emptied. */
        LEAVING
    }

    /**
     * A voter or standby.
     *
     * @param rack its rack, empty if it has none or that is unknown
     * @param votes whether it has a vote now
     */
    public record Node(int id, String rack, boolean votes, Presence presence) {

        private boolean stays() {
            return presence != Presence.ABSENT && presence != Presence.LEAVING;
        }

        /** This node's rank in the order in which votes are changed, lowest first. */
        private int turn() {
            return !votes ? 1 : presence == Presence.ABSENT ? 0 : presence == Presence.LEAVING ? 2 : 3;
        }
    }

    /** Copies the list. */
    public MetadataVotes {
        nodes = List.copyOf(nodes);
    }

    /** The ids of the nodes that should be standbys. */
    public List<Integer> standbys() {
        var present = nodes.stream().filter(Node::stays).toList();
        boolean helps = nodes.stream().noneMatch(node -> node.rack.isEmpty())
                && !surplus(nodes).isEmpty()
                && byRack(present).size() >= RACKS_MIN;
        var surplus = helps ? surplus(present) : List.<Node>of();
        return nodes.stream()
                .filter(node -> node.stays() ? surplus.contains(node) : helps || !node.votes)
                .map(Node::id)
                .toList();
    }

    /**
     * The next node that gets or loses its vote; empty if nothing is to be done now. Absent nodes lose their votes
     * first, so that the majority does not depend on a standby that fails just as it gets a vote. Then votes are
     * granted, and only then taken from reachable nodes. So a majority of the voters is reachable after each step.
     */
    public Optional<Node> next() {
        if (nodes.stream().anyMatch(node -> node.presence == Presence.SILENT)) {
            return Optional.empty();
        }
        var standbys = standbys();
        return nodes.stream()
                .filter(node -> node.votes == standbys.contains(node.id) && node.id != leader)
                .min(Comparator.comparingInt(Node::turn));
    }

    /**
     * The nodes of the largest rack that must not vote, so that this rack has fewer votes than the other racks
     * together.
     */
    private List<Node> surplus(List<Node> some) {
        var racks = byRack(some);
        if (racks.size() < RACKS_MIN) {
            return List.of();
        }
        var largest = Collections.max(racks, Comparator.comparingInt(List::size));
        return largest.stream()
                .sorted(Comparator.comparing((Node node) -> node.id != leader)
                        .thenComparing(node -> !node.votes)
                        .thenComparingInt(Node::id))
                .skip(some.size() - largest.size() - 1L)
                .toList();
    }

    private static Collection<List<Node>> byRack(List<Node> some) {
        return some.stream().collect(Collectors.groupingBy(Node::rack)).values();
    }
}
