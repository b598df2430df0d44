package io.takhin.daemon.core.placement;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The logs of a Raft group on the reachable nodes, and what follows from them for its recovery. They include those of
 * nodes that were being added or removed when the others were lost. Pure.
 */
public record SurvivingLogs(List<Log> logs) {
    /** Orders logs by how up to date they are, as in an election (Raft §5.4.1). */
    public static final Comparator<Log> UP_TO_DATE =
            Comparator.comparingLong(Log::term).thenComparingLong(Log::index).thenComparing(Log::complete);

    /**
     * The end of one log.
     *
     * @param index the index of its last entry, negative if it has none
     * @param voters the voters according to this log; empty for a replica that has never been added
     * @param complete whether the node has all records that it has applied
     * @param blocked whether the node can't help to elect a leader, because entries may be lost
     */
    public record Log(int node, long term, long index, List<Integer> voters, boolean complete, boolean blocked) {}

    /** Copies the list. */
    public SurvivingLogs {
        logs = List.copyOf(logs);
    }

    /** The most up-to-date log; empty if no node has been a replica of the group. */
    public Optional<Log> best() {
        return replicas().max(UP_TO_DATE);
    }

    /** The voters according to the best log. */
    public List<Integer> voters() {
        return best().map(Log::voters).orElse(List.of());
    }

    /**
     * The number of {@code voters()} that have a replica which is not blocked. A reachable node without a replica can't
     * vote.
     */
    public long present() {
        return replicas()
                .filter(log -> voters().contains(log.node) && !log.blocked)
                .count();
    }

    private Stream<Log> replicas() {
        return logs.stream().filter(log -> log.index >= 0 || (log.voters.contains(log.node) && !log.blocked));
    }

    /** Whether the Raft group can elect a leader. */
    public boolean hasMajority() {
        return present() > voters().size() / 2;
    }
}
