package io.takhin.daemon.cluster.recover;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Compares the data directories of several nodes of one cluster. */
public final class SurvivingDirectories {

    private final SortedMap<Integer, List<OfflineRaftGroup>> nodes;

    /** The groups of each node, by node id; nodes may lack data groups. */
    public SurvivingDirectories(Map<Integer, List<OfflineRaftGroup>> nodes) {
        this.nodes = new TreeMap<>(nodes);
    }

    /** The node that has the most up-to-date log in most groups, the first one of several; empty without nodes. */
    public OptionalInt best() {
        int most = -1;
        var best = OptionalInt.empty();
        for (var node : nodes.entrySet()) {
            int leading = (int)
                    node.getValue().stream().filter(group -> !isBehind(group)).count();
            // The groups in which a damaged node is ahead may differ only by an election.
            if (node.getValue().stream()
                    .anyMatch(group ->
                            (group.doubt() != null || !group.incomplete().isEmpty()) && isBehind(group))) {
                leading = 0;
            }
            if (leading > most) {
                most = leading;
                best = OptionalInt.of(node.getKey());
            }
        }
        return best;
    }

    /** The entries of other nodes that would be lost if one node alone continues; a line for each group and node. */
    public List<String> lostWith(int survivor) {
        var lines = new ArrayList<String>();
        var kept = nodes.getOrDefault(survivor, List.of());
        for (var group : kept) {
            for (var other : nodes.entrySet()) {
                other.getValue().stream()
                        .filter(theirs -> theirs.name().equals(group.name()) && theirs.isAheadOf(group))
                        .forEach(theirs -> lines.add(theirs.name() + ": entries after " + group.lastIndex() + " up to "
                                + theirs.lastIndex() + ", which node " + other.getKey() + " has"));
            }
            var doubt = group.doubt();
            if (doubt != null) {
                long had = doubt.atLeast().index();
                lines.add(group.name() + ": entries after " + group.lastIndex()
                        + (had > group.lastIndex() ? " up to at least " + had : ", if any") + ", since "
                        + doubt.cause());
            }
            if (!group.incomplete().isEmpty()) {
                lines.add(group.name() + ": records of " + String.join(", ", group.incomplete()) + ", which node "
                        + survivor + " lacks" + intactOn(group));
            }
        }
        for (var other : nodes.entrySet()) {
            other.getValue().stream()
                    .filter(theirs ->
                            kept.stream().noneMatch(group -> group.name().equals(theirs.name())))
                    .forEach(
                            theirs -> lines.add(theirs.name() + ": everything, which node " + other.getKey() + " has"));
        }
        return lines;
    }

    /** Names the nodes on which the partitions that a replica lacks are intact. */
    private String intactOn(OfflineRaftGroup damaged) {
        return nodes.entrySet().stream()
                .filter(node -> node.getValue().stream()
                        .anyMatch(group -> group.name().equals(damaged.name())
                                && Collections.disjoint(group.incomplete(), damaged.incomplete())))
                .map(node -> "; intact on node " + node.getKey() + " up to its last entry")
                .collect(Collectors.joining());
    }

    private boolean isBehind(OfflineRaftGroup mine) {
        return nodes.values().stream()
                .flatMap(List::stream)
                .anyMatch(other -> other.name().equals(mine.name()) && other.isBetterThan(mine));
    }
}
