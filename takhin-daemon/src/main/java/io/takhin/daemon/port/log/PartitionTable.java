package io.takhin.daemon.port.log;

import io.takhin.common.model.PartitionId;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * The summaries of a node's closed logs. The table is derived state. After a power loss, any entry may be missing or
 * outdated, so its user compares it with the log's files; but an entry is always one that was put. Thread-safe.
 */
public interface PartitionTable extends AutoCloseable {

    /** Looks up a partition. Does not block, except for page faults. */
    Optional<LogSummary> get(PartitionId partition);

    /**
     * Adds or replaces an entry.
     *
     * @throws IOException if the table can't grow; it is then unchanged
     */
    void put(PartitionId partition, LogSummary summary) throws IOException;

    void remove(PartitionId partition);

    /**
     * Whether no entry was outdated when the table was opened: the last run had called {@link #confirm}, and none of
     * its changes were lost. Entries may be missing nevertheless.
     */
    boolean wasCurrent();

    /** Notes that no entry is outdated. From now on the caller must remove an entry before it changes its log. */
    void confirm();

    /** The number of entries. */
    long size();

    /** Removes the entries of all other partitions. */
    void retain(Predicate<PartitionId> wanted);

    /** Closes the table. It is empty afterwards. */
    @Override
    void close() throws IOException;

    /** A table that is not stored, for commands that open the logs of a stopped node. */
    static PartitionTable onHeap() {
        var entries = new ConcurrentHashMap<PartitionId, LogSummary>();
        return new PartitionTable() {
            @Override
            public Optional<LogSummary> get(PartitionId partition) {
                return Optional.ofNullable(entries.get(partition));
            }

            @Override
            public void put(PartitionId partition, LogSummary summary) {
                entries.put(partition, summary);
            }

            @Override
            public void remove(PartitionId partition) {
                entries.remove(partition);
            }

            @Override
            public boolean wasCurrent() {
                return true;
            }

            @Override
            public void confirm() {
                // No later run has the entries.
            }

            @Override
            public long size() {
                return entries.size();
            }

            @Override
            public void retain(Predicate<PartitionId> wanted) {
                entries.keySet().removeIf(wanted.negate());
            }

            @Override
            public void close() {
                entries.clear();
            }
        };
    }
}
