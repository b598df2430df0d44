package io.takhin.daemon.core.metadata;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The time for which one data group holds a partition, like a region epoch in TiKV. Each handover begins the next one.
 *
 * @param number 0 for a partition of a new topic. Of the data groups that have a partition on a node, only the one with
 *     the highest number writes, truncates or deletes its log
 * @param epochBase what is added to a term of the data group to get the partition's leader epoch; may be negative
 * @param recoveries leader epochs in ascending order. Before each of them a recovery may have shortened the log, so
 *     later leaders may reuse offsets
 */
public record Generation(int number, int epochBase, List<Integer> recoveries) {

    /** The generation of a partition whose leader epochs are the terms of its first data group. */
    public static final Generation FIRST = new Generation(0, 0);

    /**
     * The number of generations and leader epochs that are reserved for each recovery epoch. A recovery of the metadata
     * may lose partitions, handovers and other recoveries whose numbers readers and data groups still know.
     */
    static final int RANGE_SIZE = 1_000_000;

    /** The number of the last range. Later recovery epochs share a range, so that leader epochs stay below 2^31. */
    private static final int RANGES = 1000;

    /** Copies the list. */
    public Generation {
        recoveries = List.copyOf(recoveries);
    }

    /** Creates the generation of a partition that was never recovered. */
    public Generation(int number, int epochBase) {
        this(number, epochBase, List.of());
    }

    /** The generation of a new partition, whose leader epoch is 0 in the given term. */
    static Generation beginningIn(int term) {
        return new Generation(0, -term);
    }

    /** The leader epoch in a term of the data group; -1 if the term is negative, which means unknown. */
    public int leaderEpoch(int term) {
        return term < 0 ? -1 : Math.max(0, Math.addExact(epochBase, term));
    }

    /** The last of the {@link #recoveries}. */
    public Optional<Integer> lastRecovery() {
        return recoveries.isEmpty() ? Optional.empty() : Optional.of(recoveries.getLast());
    }

    /** Identifies the history of the partition's log within its cluster: the last of the {@link #recoveries}, or -1. */
    public int history() {
        return lastRecovery().orElse(-1);
    }

    /** The first of the {@link #recoveries} after a leader epoch. */
    public Optional<Integer> recoveryAfter(int leaderEpoch) {
        return recoveries.stream().filter(epoch -> epoch > leaderEpoch).findFirst();
    }

    /** The generation after a handover, see {@link HandoverStep}. */
    Generation next(int epochShift) {
        return new Generation(number + 1, Math.addExact(epochBase, epochShift), recoveries);
    }

    /**
     * Returns this generation adjusted for a partition whose log a recovery continues: the number and the epoch base
     * are raised to at least the start of the {@link MetadataIndex#range}.
     */
    Generation recoveredIn(int range) {
        int first = firstOf(range);
        var added = Stream.concat(Stream.of(epochBase), starts(range).filter(start -> start > epochBase));
        return new Generation(
                Math.max(number, first),
                Math.max(epochBase, first),
                Stream.concat(recoveries.stream(), added).toList());
    }

    /**
     * Returns this generation moved into the given range, for a partition that is added to a topic. The topic may have
     * had the same partition in an earlier recovery epoch.
     */
    Generation addedIn(int range) {
        int first = firstOf(range);
        return new Generation(first, first + epochBase, starts(range).toList());
    }

    private static int firstOf(int range) {
        return Math.min(range, RANGES) * RANGE_SIZE;
    }

    /**
     * The first leader epoch of each range from 1 to the given one. All count as recoveries, because a log may have
     * records of any earlier recovery epoch, whatever the metadata remembers.
     */
    private static Stream<Integer> starts(int range) {
        return IntStream.rangeClosed(1, Math.min(range, RANGES)).mapToObj(Generation::firstOf);
    }
}
