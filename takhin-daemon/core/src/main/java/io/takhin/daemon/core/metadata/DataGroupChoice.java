package io.takhin.daemon.core.metadata;

import io.takhin.common.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The data groups for new partitions, as chosen by the proposer, which knows the reachable nodes.
 *
 * @param targets the data groups, which get the partitions in turn
 * @param added the first placements of the data groups that the command adds if it is accepted
 * @param assigned whether the first new partition goes to the first target, as for the assignment of a client
 */
public record DataGroupChoice(List<Target> targets, List<DataGroupPlacement> added, boolean assigned) {

    /**
     * A data group.
     *
     * @param term the term of its leader, in which the partitions have leader epoch 0; 0 if it is unknown
     */
    public record Target(int group, int term) {}

    /** Copies the lists. */
    public DataGroupChoice {
        targets = List.copyOf(targets);
        added = List.copyOf(added);
    }

    /** The numbers of all chosen data groups. */
    public List<Integer> numbers() {
        return targets.stream().map(Target::group).toList();
    }

    /** The data groups of a topic's partitions from {@code from} on. */
    List<Integer> groups(TopicId topic, int from, int toExclusive) {
        return assigned
                ? IntStream.range(0, toExclusive - from)
                        .mapToObj(n -> targets.get(n % targets.size()).group)
                        .toList()
                : TopicDistribution.inTurn(numbers(), topic, from, toExclusive);
    }

    /** The generation of a new partition, by the number of its data group. */
    Map<Integer, Generation> generations() {
        return targets.stream()
                .collect(Collectors.toMap(
                        Target::group, target -> Generation.beginningIn(target.term), (first, _) -> first));
    }
}
