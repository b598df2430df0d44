package io.takhin.daemon.storage;

import io.takhin.common.file.DurableFiles;
import io.takhin.common.model.TopicId;
import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.AppendOrigin;
import io.takhin.daemon.core.replica.Appended;
import io.takhin.daemon.core.replica.BatchHeader;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.PartitionLog;
import io.takhin.daemon.port.log.ReadRequest;
import io.takhin.daemon.port.log.ReadResult;
import io.takhin.daemon.port.log.ReplicaLog;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import io.takhin.daemon.storage.config.StorageOptions;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** A store in its own directory, with topics that tests write to and damage. */
public final class TestStore implements AutoCloseable {

    final Path directory;
    final ManualTime time = new ManualTime();
    private final KafkaTopicConfigRules rules = new KafkaTopicConfigRules(Map.of());
    private final List<TopicState> topics = new ArrayList<>();
    private DiskLogStore store;

    /** Take effect at the next start. */
    long decompressedBytesMax = 32 << 20;

    int cleanerBufferBytes = 64 << 10;
    int openMax = 10_000;

    /** Keeps its entries over restarts, as a stored table does. */
    final KeptTable table = new KeptTable();

    TestStore(Path directory) throws IOException {
        this.directory = directory;
        store = open(directory);
    }

    private DiskLogStore open(Path where) throws IOException {

        var usual = StorageOptions.in(where);

        var options = new StorageOptions(
                where,
                usual.openThreads(),
                usual.checkpointInterval(),
                usual.cleanerInterval(),
                cleanerBufferBytes,
                decompressedBytesMax,
                usual.scrubBytesPerSecond(),
                offsetsFile(),
                usual.memory());
        var opened = new DiskLogStore(options, rules, table, _ -> openMax, time, withoutPeriodicTasks());
        opened.open("test", topics, (done, total) -> {});
        return opened;
    }

    /** Background threads for a store whose test runs the maintenance itself. */
    static ScheduledExecutorService withoutPeriodicTasks() {
        return new ScheduledThreadPoolExecutor(1) {
            @Override
            public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long first, long delay, TimeUnit unit) {
                return super.scheduleWithFixedDelay(task, 1, 1, TimeUnit.DAYS);
            }
        };
    }

    Path offsetsFile() {
        return directory.resolveSibling(directory.getFileName() + ".offsets");
    }

    /** Closes all logs that can rest. */
    void restAll() {
        store.openPartitions().stream()
                .findAny()
                .flatMap(store::find)
                .ifPresent(slot -> slot.store().open().restAll());
    }

    /** The segment files of partition 0, in order. */
    List<Path> segments(TopicState topic) throws IOException {
        try (var files = Files.list(directory(topic))) {
            return files.filter(file -> file.toString().endsWith(".log"))
                    .sorted()
                    .toList();
        }
    }

    /** The number of descriptors that this process has for files of the logs. Needs Linux. */
    long openFiles() throws IOException {
        var real = directory.toRealPath();
        long count = 0;
        try (var descriptors = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
            for (var link : descriptors) {
                try {
                    count += Files.readSymbolicLink(link).startsWith(real) ? 1 : 0;
                } catch (NoSuchFileException e) {
                    // It was closed meanwhile.
                }
            }
        }
        return count;
    }

    DiskLogStore store() {
        return store;
    }

    TopicState create(String name, int partitions, Map<String, String> configs) throws IOException {
        var id = new TopicId(7, topics.size() + 1L);
        var topic = new TopicState(
                id, name, Collections.nCopies(partitions, 0), 1, new TreeMap<>(configs), time.milliseconds(), null);
        store.create(topic);
        topics.add(topic);
        return topic;
    }

    ReplicaLog log(TopicState topic) {
        return log(topic, 0);
    }

    ReplicaLog log(TopicState topic, int partition) {
        return store.replica(topic.partition(partition)).orElseThrow();
    }

    /** The directory of partition 0. */
    Path directory(TopicState topic) {
        return directory.resolve(topic.id().toString()).resolve(topic.name() + "-0");
    }

    Path segment(TopicState topic, long baseOffset, String suffix) {
        return directory(topic).resolve("%020d%s".formatted(baseOffset, suffix));
    }

    void forget(TopicState topic) {
        topics.remove(topic);
    }

    /** Shuts down cleanly and starts again. */
    void restart() throws IOException {
        store.close();
        reopen();
    }

    /** Starts again after {@link #crash} or {@link #stop}. */
    void reopen() throws IOException {
        store = open(directory);
    }

    /**
     * Leaves the directory in the state after kill -9: nothing is closed or marked as clean. The old store is closed on
     * a copy of the directory, to release its files.
     */
    void crash() throws IOException {
        var copy = directory.resolveSibling(directory.getFileName() + ".crash");
        copyDirectory(directory, copy);
        var offsets = Files.exists(offsetsFile()) ? Files.readAllBytes(offsetsFile()) : new byte[0];
        store.close();
        Files.write(offsetsFile(), offsets);
        DurableFiles.deleteTree(directory);
        Files.move(copy, directory, StandardCopyOption.ATOMIC_MOVE);
    }

    public static void copyDirectory(Path from, Path to) throws IOException {
        try (var files = Files.walk(from)) {
            for (var file : files.toList()) {
                // A temporary file may have disappeared by now; a crash might also leave it or not.
                if (!file.toString().endsWith(".tmp")) {
                    Files.copy(file, to.resolve(from.relativize(file).toString()));
                }
            }
        }
    }

    /** Runs retention now. */
    void retain() throws IOException {
        for (var id : store.partitions()) {
            var log = store.replica(id).orElseThrow();
            log.trimTo(log.retentionPoint(time.milliseconds()));
        }
    }

    /** Advances the start offset of partition 0 durably. */
    void trim(TopicState topic, long startOffset) throws IOException {
        store.replica(topic.partition(0)).orElseThrow().trimTo(startOffset);
        store.syncStartOffsets();
    }

    /** Validates batches and appends them at the next offsets, whatever their producers; the high watermark stays. */
    static Outcome<Appended> write(PartitionLog partition, ByteBuffer batches, AppendOrigin origin, int leaderEpoch)
            throws IOException {
        var log = (ReplicaLog) partition;
        var outcome = log.validate(batches, origin);
        if (!(outcome instanceof Outcome.Done<ReplicaLog.Validated>(var valid))) {
            return new Outcome.Rejected<>(rejection(outcome));
        }
        long base = log.endOffset();
        long next = base;
        for (var header : BatchHeader.readAll(valid.batches())) {
            header.stamp(valid.batches(), next, leaderEpoch);
            next += header.lastOffsetDelta() + 1;
        }
        log.appendHidden(valid.batches());
        return Outcome.done(new Appended(base, log.endOffset(), valid.appendTimeMs(), log.startOffset(), false));
    }

    /** Shuts down cleanly. */
    void stop() throws IOException {
        store.close();
    }

    /** Changes a byte of a file. Returns its old value. */
    static byte flip(Path file, long position) throws IOException {
        try (var access = new RandomAccessFile(file.toFile(), "rw")) {
            access.seek(position);
            byte was = access.readByte();
            access.seek(position);
            access.writeByte(was ^ 0x11);
            return was;
        }
    }

    @Override
    public void close() throws IOException {
        store.close();
    }

    static ByteBuffer batch(String... values) {
        return batchAt(1_700_000_000_000L, values);
    }

    static ByteBuffer batchAt(long timestampMs, String... values) {
        return MemoryRecords.withRecords(Compression.NONE, recordsOf(timestampMs, values))
                .buffer();
    }

    static ByteBuffer keyed(long timestampMs, String key, String value) {
        return MemoryRecords.withRecords(
                        Compression.NONE, new SimpleRecord(timestampMs, utf8(key), value == null ? null : utf8(value)))
                .buffer();
    }

    static ByteBuffer idempotent(long producerId, int epoch, int sequence, String... values) {
        return MemoryRecords.withIdempotentRecords(
                        Compression.NONE, producerId, (short) epoch, sequence, recordsOf(1_700_000_000_000L, values))
                .buffer();
    }

    static ByteBuffer transactional(long producerId, int sequence, String value) {
        return MemoryRecords.withTransactionalRecords(
                        Compression.NONE, producerId, (short) 0, sequence, recordsOf(1_700_000_000_000L, value))
                .buffer();
    }

    static ByteBuffer marker(long producerId, ControlRecordType type) {
        return MemoryRecords.withEndTransactionMarker(
                        1_700_000_000_000L, producerId, (short) 0, new EndTransactionMarker(type, 0))
                .buffer();
    }

    /** Appends a batch at the end offset as a replica does, and returns it. */
    static ByteBuffer commit(ReplicaLog log, int leaderEpoch, ByteBuffer batch) throws IOException {
        log.appendCommitted(batch.putLong(0, log.endOffset())
                .putInt(BatchFormat.LEADER_EPOCH, leaderEpoch)
                .duplicate());
        return batch;
    }

    public static SimpleRecord[] recordsOf(long timestampMs, String... values) {
        return List.of(values).stream()
                .map(value -> new SimpleRecord(timestampMs, utf8("k"), utf8(value)))
                .toArray(SimpleRecord[]::new);
    }

    static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** Appends records and advances the high watermark. */
    static Appended append(PartitionLog log, ByteBuffer batch) throws IOException {
        var appended = done(write(log, batch, AppendOrigin.CLIENT, 0));
        log.advanceHighWatermark(log.endOffset());
        return appended;
    }

    static Rejection refused(PartitionLog log, ByteBuffer batch) throws IOException {
        return rejection(write(log, batch, AppendOrigin.CLIENT, 0));
    }

    static <T> T done(Outcome<T> outcome) {
        return switch (outcome) {
            case Outcome.Done<T>(var value) -> value;
            case Outcome.Rejected<T>(var rejection) -> throw new AssertionError(rejection.toString());
            case Outcome.Unknown<T>(var message) -> throw new AssertionError(message);
        };
    }

    static Rejection rejection(Outcome<?> outcome) {
        return switch (outcome) {
            case Outcome.Rejected<?>(var rejection) -> rejection;
            case Outcome.Done<?>(var value) -> throw new AssertionError("done: " + value);
            case Outcome.Unknown<?>(var message) -> throw new AssertionError(message);
        };
    }

    static ReadResult read(PartitionLog log, long offset) throws IOException {
        return done(log.read(new ReadRequest(offset, 1 << 20, true, Isolation.READ_UNCOMMITTED)));
    }

    /** The values from an offset up to the high watermark, as {@code offset=value}. */
    static List<String> valuesFrom(PartitionLog log, long from) throws IOException {
        var values = new ArrayList<String>();
        long next = from;
        while (next < log.highWatermark()) {
            long before = next;
            for (var record : records(read(log, next))) {
                if (record.offset() >= next) {
                    values.add(record.offset() + "=" + text(record.value()));
                    next = record.offset() + 1;
                }
            }
            // A batch without records ends a gap.
            next = Math.max(next, before + 1);
        }
        return values;
    }

    static ByteBuffer bytes(ReadResult result) throws IOException {
        var bytes = ByteBuffer.allocate(result.records().sizeBytes());
        result.records().read(bytes, 0);
        return bytes.flip();
    }

    static List<Record> records(ReadResult result) throws IOException {
        var records = new ArrayList<Record>();
        MemoryRecords.readableRecords(bytes(result)).records().forEach(records::add);
        return records;
    }

    private static String text(ByteBuffer value) {
        return value == null
                ? "null"
                : StandardCharsets.UTF_8.decode(value.duplicate()).toString();
    }

    /** Corrects the checksum of a modified batch. */
    public static void sign(ByteBuffer batch) {
        var crc = new CRC32C();
        crc.update(batch.slice(BatchFormat.ATTRIBUTES, batch.limit() - BatchFormat.ATTRIBUTES));
        batch.putInt(BatchFormat.CRC, (int) crc.getValue());
    }
}
