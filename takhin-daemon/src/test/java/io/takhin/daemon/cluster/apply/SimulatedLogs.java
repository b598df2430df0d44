package io.takhin.daemon.cluster.apply;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.PartitionState;
import io.takhin.daemon.port.log.PartitionLog;
import io.takhin.daemon.port.log.ReplicaLog;
import io.takhin.daemon.port.log.ReplicaStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The partition logs that one process has open on a simulated disk. */
public final class SimulatedLogs implements ReplicaStore {

    static final int BATCH_BYTES_MAX = 1 << 20;

    private final SimulatedDisk.Mount disk;
    private final Map<PartitionId, SimulatedLog> open = new LinkedHashMap<>();

    public SimulatedLogs(SimulatedDisk.Mount disk) {
        this.disk = disk;
    }

    @Override
    public Optional<ReplicaLog> replica(PartitionId partition) {
        return Optional.ofNullable(open.get(partition));
    }

    @Override
    public Map<PartitionId, Exception> openAll(
            Collection<TopicState> topics, Map<PartitionId, Long> endOffsets, Progress progress) {
        var failed = new LinkedHashMap<PartitionId, Exception>();
        topics.forEach(topic -> failed.putAll(openMissing(
                topic, topic.partitions().filter(endOffsets::containsKey).toList())));
        return failed;
    }

    @Override
    public void removeStrays(Collection<TopicId> known) {
        disk.files().keySet().removeIf(partition -> !known.contains(partition.topicId()));
    }

    @Override
    public Map<PartitionId, Exception> place(TopicState topic, Collection<PartitionId> partitions) {
        partitions.stream().filter(partition -> !open.containsKey(partition)).forEach(disk.files()::remove);
        return openMissing(topic, partitions);
    }

    private Map<PartitionId, Exception> openMissing(TopicState topic, Collection<PartitionId> partitions) {
        var failed = new LinkedHashMap<PartitionId, Exception>();
        for (var partition : partitions) {
            try {
                if (!open.containsKey(partition)) {
                    reopen(topic, partition);
                }
            } catch (IOException e) {
                failed.put(partition, e);
            }
        }
        return failed;
    }

    @Override
    public ReplicaLog reopen(TopicState topic, PartitionId partition) throws IOException {
        open.remove(partition);
        disk.access();
        if (!disk.files().containsKey(partition)) {
            disk.write();
        }
        var log = new SimulatedLog(
                disk,
                partition,
                "compact".equals(topic.configs().get("cleanup.policy")),
                disk.files().computeIfAbsent(partition, _ -> new SimulatedFile()));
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
            disk.files().remove(partition);
        });
    }

    @Override
    public void delete(TopicState topic) {
        open.keySet().removeIf(partition -> partition.topicId().equals(topic.id()));
        disk.files().keySet().removeIf(partition -> partition.topicId().equals(topic.id()));
    }

    @Override
    public Optional<Path> salvageRequest(TopicState topic, PartitionId partition) {
        return Optional.of(Path.of(request(partition)));
    }

    private static String request(PartitionId partition) {
        return partition + "/salvage";
    }

    @Override
    public boolean isSalvageRequested(TopicState topic, PartitionId partition) {
        return disk.createdFiles().contains(request(partition));
    }

    /** Reads may fail here, but batches are never damaged: all are kept, and missing ones are copied. */
    @Override
    public long salvage(TopicState topic, PartitionId partition, PartitionState state, List<Batches> others)
            throws IOException {
        var log = reopen(topic, partition);
        for (var other : others) {
            while (log.endOffset() < state.endOffset()) {
                var batch = other.from(log.endOffset());
                if (!batch.hasRemaining()) {
                    break;
                }
                log.appendCommitted(batch);
            }
        }
        disk.createdFiles().remove(request(partition));
        return Math.max(0, state.endOffset() - log.endOffset());
    }

    @Override
    public ByteBuffer validBatches(PartitionId partition, long offset, int bytesMax) {
        return ByteBuffer.wrap(Stream.ofNullable(disk.files().get(partition))
                .flatMap(file -> file.batches().stream())
                .filter(batch -> batch.last() >= offset)
                .findFirst()
                .map(SimulatedFile.Batch::bytes)
                .orElse(new byte[0]));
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
}
