package io.takhin.daemon.core.metadata;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.function.IntFunction;

/**
 * The {@link Generation} of each partition of a topic. Partitions are created and handed over in ranges, so even a
 * large topic has few runs.
 *
 * @param runs the runs of the partitions that are not in {@link Generation#FIRST}
 */
public record Generations(List<Run> runs) {

    /** All partitions are in {@link Generation#FIRST}. */
    public static final Generations NONE = new Generations(List.of());

    /** The generation of those partitions from {@code first} to {@code last}, inclusive, that are in one data group. */
    public record Run(int group, int first, int last, Generation generation) {}

    /** Copies the list. */
    public Generations {
        runs = List.copyOf(runs);
    }

    /** Builds the fewest runs for a topic, given the data group and the generation of each partition by its number. */
    public static Generations of(List<Integer> groups, IntFunction<Generation> ofPartition) {
        var runs = new ArrayList<Run>();
        var lastRuns = new HashMap<Integer, Integer>();
        for (int partition = 0; partition < groups.size(); partition++) {
            int group = groups.get(partition);
            var generation = ofPartition.apply(partition);
            var at = lastRuns.get(group);
            if (at != null && runs.get(at).generation.equals(generation)) {
                runs.set(at, new Run(group, runs.get(at).first, partition, generation));
            } else {
                lastRuns.put(group, runs.size());
                runs.add(new Run(group, partition, partition, generation));
            }
        }
        runs.removeIf(run -> run.generation.equals(Generation.FIRST));
        return new Generations(runs);
    }

    /** Whether any partition of the topic was recovered. */
    public boolean hasRecovery() {
        return runs.stream().anyMatch(run -> run.generation.lastRecovery().isPresent());
    }

    /** The generation of a partition that is in this data group. */
    Generation get(int partition, int group) {
        for (var run : runs) {
            if (run.group == group && run.first <= partition && partition <= run.last) {
                return run.generation;
            }
        }
        return Generation.FIRST;
    }
}
