package io.takhin.daemon.core.placement;

import io.takhin.daemon.core.metadata.DataGroupPlacement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Chooses the node that should lead each data group. For a group that a client has reassigned, it is the first node of
 * the reassignment that is not drained. The other groups are distributed so that each node leads about equally many.
 *
 * <p>That is a bipartite matching of groups to the nodes that have their replicas, found by augmenting paths: each
 * group is given to a node that leads fewer groups than a limit, if necessary after moving one of that node's groups to
 * another node in the same way. The limit is raised only when that fails. The result depends only on the metadata, so
 * all nodes agree on it.
 */
public final class PreferredLeaders {

    private final Collection<Integer> drained;
    private final Map<Integer, List<DataGroupPlacement>> led = new HashMap<>();

    private PreferredLeaders(Collection<Integer> drained) {
        this.drained = drained;
    }

    /** The id of the preferred leader by data group number. Groups whose nodes are all drained are omitted. */
    public static Map<Integer, Integer> of(Collection<DataGroupPlacement> groups, Collection<Integer> drained) {
        var leaders = new HashMap<Integer, Integer>();
        // Each replication factor is balanced separately, because all partitions of a topic are in data groups with the
        // same replication factor.
        for (var equal : groups.stream()
                .collect(Collectors.groupingBy(DataGroupPlacement::replicas))
                .values()) {
            var matching = new PreferredLeaders(drained);
            equal.forEach(matching::add);
            matching.led.forEach((node, own) -> own.forEach(group -> leaders.put(group.group(), node)));
        }
        return leaders;
    }

    private void add(DataGroupPlacement group) {
        int limit = 1;
        while (!candidates(group).isEmpty() && !lead(group, limit, new HashSet<>())) {
            limit++;
        }
    }

    /**
     * Assigns a data group to a node so that no node gets more than {@code limit} groups, if necessary by reassigning
     * another group of that node. Returns whether that was possible.
     */
    private boolean lead(DataGroupPlacement group, int limit, Set<Integer> tried) {
        for (int node : candidates(group)) {
            var own = led(node);
            if (tried.add(node) && (own.size() < limit || (own.size() == limit && makeRoom(own, limit, tried)))) {
                return own.add(group);
            }
        }
        return false;
    }

    private boolean makeRoom(List<DataGroupPlacement> own, int limit, Set<Integer> tried) {
        for (var other : own) {
            if (lead(other, limit, tried)) {
                return own.remove(other);
            }
        }
        return false;
    }

    private List<Integer> candidates(DataGroupPlacement group) {
        return group.ordered(group.nodes()).stream()
                .filter(node -> !drained.contains(node))
                .limit(group.reassignment() == null ? Long.MAX_VALUE : 1)
                .sorted(Comparator.comparingInt(node -> led(node).size()))
                .toList();
    }

    private List<DataGroupPlacement> led(int node) {
        return led.computeIfAbsent(node, _ -> new ArrayList<>());
    }
}
