package io.takhin.daemon.storage;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.port.log.LogSummary;
import io.takhin.daemon.port.log.PartitionTable;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/** A partition table that keeps its entries when it is closed. */
final class KeptTable implements PartitionTable {

    private final Map<PartitionId, LogSummary> entries = new ConcurrentHashMap<>();

    boolean intact = true;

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
        return intact;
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
        // The next store uses it.
    }
}
