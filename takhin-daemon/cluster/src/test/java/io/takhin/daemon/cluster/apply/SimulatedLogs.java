package io.takhin.daemon.cluster.apply;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.common.record.BatchFormat;
import io.takhin.common.record.Expirations;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.OffsetRange;
import io.takhin.daemon.port.log.CopiedBatches;
import io.takhin.daemon.port.log.DamagedLogException;
import io.takhin.daemon.port.log.LogLoss;
import io.takhin.daemon.port.log.PartitionLog;
import io.takhin.daemon.port.log.RemovalRule;
import io.takhin.daemon.port.log.ReplicaLog;
import io.takhin.daemon.port.log.ReplicaStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The partition logs that one process has open on a simulated disk. */
public final class SimulatedLogs implements ReplicaStore {

    static final int BATCH_BYTES_MAX = 1 << 20;

    private final SimulatedDisk.Mount disk;
    private final Map<PartitionId, SimulatedLog> open = new LinkedHashMap<>();

    private Predicate<PartitionId> mayCompact = _ -> false;

    public SimulatedLogs(SimulatedDisk.Mount disk) {
        this.disk = disk;
        disk.trash().ifPresent(SimulatedTrash::open);
    }

    @Override
    public void compactOnlyIf(Predicate<PartitionId> condition) {
        mayCompact = condition;
    }

    /** Nothing is compacted, but a history can check whether it could be. */
    public boolean mayCompact(PartitionId partition) {
        return mayCompact.test(partition);
    }

    @Override
    public void follow(RemovalRule rule) {
        disk.trash().ifPresent(trash -> trash.real().follow(rule));
    }

    @Override
    public Map<PartitionId, List<Path>> directories(Map<PartitionId, TopicState> partitions) {
        var found =
                new HashMap<>(disk.trash().map(trash -> trash.real().copies()).orElse(Map.of()));
        disk.files().forEach((id, file) -> {
            if (!file.batches().isEmpty()) {
                found.putIfAbsent(id, List.of(Path.of("/logs")));
            }
        });
        return found;
    }

    @Override
    public void copyInterrupted() throws IOException {
        if (disk.trash().isPresent()) {
            disk.trash().get().real().copyInterrupted();
        }
    }

    private void removeFile(PartitionId id) {
        var file = disk.files().remove(id);
        if (file != null) {
            disk.trash().ifPresent(trash -> trash.removed(id, file.batches()));
        }
    }

    @Override
    public Optional<ReplicaLog> replica(PartitionId partition) {
        return Optional.ofNullable(open.get(partition));
    }

    @Override
    public void keepTruncated(boolean keep) {
        // Its Raft logs lose no entries.
    }

    @Override
    public Map<PartitionId, Exception> openAll(
            Collection<TopicState> topics, Map<PartitionId, OffsetRange> offsets, Progress progress) {
        var failed = new LinkedHashMap<PartitionId, Exception>();
        topics.forEach(topic -> failed.putAll(openMissing(
                topic, topic.partitions().filter(offsets::containsKey).toList())));
        open.forEach((partition, log) -> {
            var expected = offsets.get(partition);
            try {
                if (log.endOffset() < expected.endOffset()) {
                    throw new DamagedLogException(
                            "the log ends at " + log.endOffset() + " instead of " + expected.endOffset());
                }
                log.revertTo(expected.endOffset());
            } catch (IOException e) {
                failed.put(partition, e);
            }
        });
        return failed;
    }

    @Override
    public void removeStrays(Collection<TopicId> known) {
        List.copyOf(disk.files().keySet()).stream()
                .filter(id -> !known.contains(id.topicId()))
                .forEach(this::removeFile);
    }

    @Override
    public Map<PartitionId, Exception> place(TopicState topic, Collection<PartitionId> partitions) {
        partitions.stream().filter(partition -> !open.containsKey(partition)).forEach(this::removeFile);
        return openMissing(topic, partitions);
    }

    private Map<PartitionId, Exception> openMissing(TopicState topic, Collection<PartitionId> partitions) {
        var failed = new LinkedHashMap<PartitionId, Exception>();
        for (var partition : partitions) {
            try {
                if (!open.containsKey(partition)) {
                    reopen(topic, partition, OffsetRange.EMPTY);
                }
            } catch (IOException e) {
                failed.put(partition, e);
            }
        }
        return failed;
    }

    @Override
    public ReplicaLog reopen(TopicState topic, PartitionId partition, OffsetRange offsets) throws IOException {
        open.remove(partition);
        disk.access();
        if (!disk.files().containsKey(partition)) {
            disk.write();
        }
        var log = new SimulatedLog(disk, partition, disk.files().computeIfAbsent(partition, _ -> new SimulatedFile()));

        open.put(partition, log);
        return log;
    }

    @Override
    public Collection<PartitionId> openPartitions() {
        return List.copyOf(open.keySet());
    }

    @Override
    public Map<PartitionId, Exception> flush(Collection<PartitionId> partitions) {
        var failed = new LinkedHashMap<PartitionId, Exception>();
        for (var partition : partitions) {
            var log = open.get(partition);
            if (log != null) {
                try {
                    disk.meanwhile();
                    log.flush();
                } catch (IOException e) {
                    failed.put(partition, e);
                }
            }
        }
        return failed;
    }

    @Override
    public void remove(TopicState topic, Collection<PartitionId> partitions) {
        partitions.forEach(partition -> {
            open.remove(partition);
            removeFile(partition);
        });
    }

    @Override
    public void delete(TopicState topic) {
        if (disk.trash().filter(trash -> trash.real().mayNeed(topic.id())).isPresent()) {
            remove(topic, stored(topic));
        }
        open.keySet().removeIf(partition -> partition.topicId().equals(topic.id()));
        disk.files().keySet().removeIf(partition -> partition.topicId().equals(topic.id()));
    }

    /** Reads may fail here, but batches are never damaged: all are kept, and missing ones are copied. */
    @Override
    public LogLoss salvage(
            TopicState topic,
            PartitionId partition,
            OffsetRange offsets,
            List<Batches> others,
            boolean dryRun,
            Predicate<LogLoss> accepts)
            throws IOException {
        long end = Math.max(
                offsets.startOffset(),
                disk.files().getOrDefault(partition, new SimulatedFile()).end());
        var copied = new ArrayList<ByteBuffer>();
        for (var other : others) {
            while (end < offsets.endOffset()) {
                var batch = other.from(end).bytes();
                if (!batch.hasRemaining() || batch.getLong(0) > end) {
                    break;
                }
                copied.add(batch);
                end = BatchFormat.endOffsetAt(batch, 0);
            }
        }
        var loss = end < offsets.endOffset()
                ? new LogLoss(offsets.endOffset() - end, List.of(new OffsetRange(end, offsets.endOffset())), 0, 0, 0)
                : LogLoss.NONE;
        if (!accepts.test(loss)) {
            throw new IOException("more would be lost than was accepted");
        }
        if (!dryRun) {
            var log = reopen(topic, partition, offsets);
            for (var batch : copied) {
                log.appendCommitted(batch);
            }
            log.skipTo(offsets.endOffset());
            log.revertTo(offsets.endOffset());
            log.trimTo(offsets.startOffset());
            log.flush();
        }
        return loss;
    }

    @Override
    public CopiedBatches validBatches(PartitionId partition, long offset, int bytesMax) {
        return new CopiedBatches(
                ByteBuffer.wrap(Stream.ofNullable(disk.files().get(partition))
                        .flatMap(file -> file.batches().stream())
                        .filter(batch -> batch.last() >= offset)
                        .findFirst()
                        .map(SimulatedFile.Batch::bytes)
                        .orElse(new byte[0])),
                Expirations.NONE);
    }

    @Override
    public Set<PartitionId> partitions() {
        return Set.copyOf(open.keySet());
    }

    @Override
    public boolean hasLogs() {
        return !disk.files().isEmpty();
    }

    @Override
    public Optional<PartitionLog> log(PartitionId partition) {
        return replica(partition).map(log -> log);
    }

    @Override
    public void open(Collection<TopicState> topics, Progress progress) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void create(TopicState topic) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void configure(TopicState topic) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void close() {
        open.clear();
    }

    @Override
    public void syncStartOffsets() {
        throw new UnsupportedOperationException();
    }

    @Override
    public Set<PartitionId> stored(TopicState topic) {
        return disk.files().keySet().stream()
                .filter(id -> id.topicId().equals(topic.id()))
                .collect(Collectors.toSet());
    }
}
