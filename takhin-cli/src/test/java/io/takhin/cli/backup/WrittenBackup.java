package io.takhin.cli.backup;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.takhin.common.admin.cluster.NodeConfig;
import io.takhin.common.admin.topic.TopicDefinition;
import io.takhin.common.backup.BackupFormat;
import io.takhin.common.backup.BackupMetadata;
import io.takhin.common.backup.BackupSecret;
import io.takhin.common.backup.BackupStore;
import io.takhin.common.backup.FullCopy;
import io.takhin.common.backup.WriterMarker;
import io.takhin.common.backup.write.BackupWriter;
import io.takhin.common.backup.write.ClusterSource;
import io.takhin.common.backup.write.Cut;
import io.takhin.common.backup.write.GapLog;
import io.takhin.common.backup.write.Upload;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.common.record.Expirations;
import io.takhin.common.security.Authorization;
import io.takhin.common.store.ObjectStores;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** Writes a backup with the real writer, from topics of one partition in memory. Each batch becomes an object. */
final class WrittenBackup implements ClusterSource {

    static final String CLUSTER = "shop";

    final Map<String, Map<String, String>> configs = new HashMap<>();
    final List<NodeConfig> clusterConfigs = new ArrayList<>();
    final List<String> mirrored = new ArrayList<>();
    final List<String> restoring = new ArrayList<>();

    /** Runs before each upload. */
    Runnable beforeUpload = () -> {};

    /** What the replica that serves an upload lacks. */
    Supplier<Expirations> expirations = () -> Expirations.NONE;

    private final Path directory;
    private final Map<String, TopicId> ids = new TreeMap<>();
    private final Map<TopicId, List<ByteBuffer>> logs = new HashMap<>();
    private final GapLog gaps = new GapLog();
    private final List<String> problems = new ArrayList<>();
    private BackupWriter writer;
    private long nowMs;
    private OptionalLong continuedAt = OptionalLong.empty();

    WrittenBackup(Path directory) throws IOException {
        this.directory = Files.createDirectories(directory);
        begin("00000001-0000000a", List.of(), Optional.empty());
    }

    /** Begins a full copy by another writer. */
    void begin(String id, List<String> earlier, Optional<BackupSecret> secret) throws IOException {
        var store = new BackupStore(
                ObjectStores.open(directory), new FullCopy(CLUSTER, id, FullCopy.keyId(secret)), secret);
        store.putMarker(
                new WriterMarker(BackupFormat.VERSION, id, earlier, "host-" + id.charAt(id.length() - 1), true));
        var options = new BackupWriter.Options(
                Runnable::run,
                Duration.ofDays(1),
                Duration.ofDays(1),
                Duration.ofDays(1),
                () -> Instant.ofEpochMilli(nowMs),
                () -> 0,
                gaps,
                () -> {});
        writer = new BackupWriter(store, id, this, Optional.empty(), Optional.empty(), options);
    }

    /** Appends a batch with one record, and creates the topic if necessary. */
    void write(String topic, byte[] value) {
        var log = logs.computeIfAbsent(
                ids.computeIfAbsent(topic, _ -> new TopicId(1, logs.size() + 1L)), _ -> new ArrayList<>());
        log.add(MemoryRecords.withRecords(log.size(), Compression.NONE, new SimpleRecord(1_700_000_000_000L, value))
                .buffer());
    }

    void write(String topic, String value) {
        write(topic, value.getBytes(StandardCharsets.UTF_8));
    }

    /** Removes the record of a batch, as compaction does. */
    void compact(String topic, int offset) {
        var empty = ByteBuffer.allocate(DefaultRecordBatch.RECORD_BATCH_OVERHEAD);
        DefaultRecordBatch.writeEmptyHeader(
                empty, (byte) 2, -1, (short) -1, -1, offset, offset, 0, TimestampType.CREATE_TIME, 0, false, false);
        logs.get(ids.get(topic)).set(offset, empty.flip());
    }

    /** Discards the records of all topics from an offset on. */
    void recover(int offset) {
        logs.values().forEach(log -> log.subList(offset, log.size()).clear());
        continuedAt = OptionalLong.of(offset);
    }

    @Override
    public OptionalLong continuedAt(PartitionId partition, int leaderEpoch) {
        return continuedAt;
    }

    void restartChain() {
        writer.restartChain();
    }

    void delete(String topic) {
        ids.remove(topic);
    }

    /** Stores a restore point at a time such as 2026-01-31T11:00:00Z. */
    void point(String time, String reason) throws IOException {
        nowMs = Instant.parse(time).toEpochMilli();
        writer.storeRestorePoint(reason);
    }

    /** Stores a manifest that is not a restore point. */
    void progress(String time, String problem) throws IOException {
        problems.add(problem);
        assertThrows(IOException.class, () -> point(time, ""));
        writer.storeProgress();
        problems.clear();
    }

    /** The files whose paths contain a text, sorted. */
    List<Path> files(String part) throws IOException {
        try (var all = Files.walk(directory)) {
            return all.filter(Files::isRegularFile)
                    .filter(file -> file.toString().contains(part))
                    .sorted()
                    .toList();
        }
    }

    @Override
    public Cut cut() {
        var topics = ids.entrySet().stream()
                .map(topic -> new TopicDefinition(
                        topic.getKey(),
                        topic.getValue().toString(),
                        1,
                        1,
                        5,
                        configs.getOrDefault(topic.getKey(), Map.of("retention.ms", "-1")),
                        null,
                        continuedAt.isPresent() ? List.of(List.of(100)) : null))
                .toList();
        var metadata = new BackupMetadata(
                topics,
                clusterConfigs,
                Authorization.OFF,
                false,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                mirrored,
                restoring,
                List.of());
        var extents = ids.values().stream()
                .map(id -> new Cut.Extent(
                        id,
                        0,
                        0,
                        logs.get(id).size(),
                        logs.get(id).size(),
                        logs.get(id).stream().mapToLong(ByteBuffer::remaining).sum(),
                        0,
                        false))
                .toList();
        return new Cut(CLUSTER, metadata, 3, 0, extents, problems);
    }

    @Override
    public Upload.Result upload(BackupStore store, Upload upload) throws IOException {
        beforeUpload.run();
        if (!ids.containsValue(upload.partition().topicId())) {
            return Upload.Result.unreadable("it was deleted");
        }
        var log = logs.get(upload.partition().topicId());
        int from = (int) upload.from();
        var previous = from == 0 ? null : upload.checksumIfPrevious(log.get(from - 1), 0);
        return upload.store(
                store,
                from == upload.to() ? ByteBuffer.allocate(0) : log.get(from).duplicate(),
                false,
                previous,
                expirations.get());
    }

    @Override
    public Set<PartitionId> replacedSince(Cut cut) {
        return Set.of();
    }
}
