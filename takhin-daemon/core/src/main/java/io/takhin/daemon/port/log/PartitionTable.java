package io.takhin.daemon.port.log;

import io.takhin.common.model.PartitionId;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * The summaries of a node's closed logs. The table is derived state. After a crash, any entry may be missing or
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

    /** Whether the table was opened exactly as it had been closed, so that no entry of the last run is outdated. */
    boolean wasIntact();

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
            public boolean wasIntact() {
                return true;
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
