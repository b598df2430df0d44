package io.takhin.daemon.storage;

import io.takhin.common.file.DurableFiles;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.memory.MemoryBudget;
import io.takhin.daemon.port.log.LogSummary;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import io.takhin.daemon.storage.config.StorageOptions;
import io.takhin.daemon.storage.disk.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.Time;

/** A real store on a {@link MemoryDisk}, on virtual time and without threads. */
final class SimulatedNode implements Time {
    final MemoryDisk disk = new MemoryDisk();
    final Path logs = disk.getPath("/data/logs");
    final Path meta = disk.getPath("/data/meta");
    final Random random;
    /** Whether the node runs standalone; it may be converted to a replica later. */
    boolean standalone;
    /** What has happened, for the message of a failure. */
    final List<String> trace = new ArrayList<>();

    private final KafkaTopicConfigRules rules = new KafkaTopicConfigRules(Map.of());
    private final KeptTable table = new KeptTable();
    private final List<Map.Entry<PartitionId, LogSummary>> oldSummaries = new ArrayList<>();
    private DiskLogStore store;
    private long nowMs = 1_700_000_000_000L;

    SimulatedNode(long seed) throws IOException {
        this(seed, true);
    }

    SimulatedNode(long seed, boolean mayBeStandalone) throws IOException {
        // The first numbers of neighbouring seeds would be similar.
        random = new Random(new SplittableRandom(seed).nextLong());
        standalone = random.nextBoolean() && mayBeStandalone;
        DurableFiles.createDirectories(meta);
    }

    DiskLogStore store() {
        return store;
    }

    /** Abandons the store, and creates one that is not open yet. */
    void newStore() {
        var discarding = new ScheduledThreadPoolExecutor(0, new ThreadPoolExecutor.DiscardPolicy());
        discarding.shutdown();
        var never = Duration.ofDays(1);
        var options = new StorageOptions(
                logs,
                1,
                never,
                never,
                random.nextBoolean() ? 400 : 4000,
                1 << 20,
                0,
                null,
                MemoryBudget.ofProcess(false));
        int openMax = random.nextBoolean() ? 100 : random.nextInt(1, 3);
        store = new DiskLogStore(
                standalone ? options.standalone(meta.resolve("offsets")) : options,
                rules,
                table,
                _ -> openMax,
                this,
                discarding);
    }

    void rememberSummary(PartitionId id) {
        table.get(id).ifPresent(summary -> oldSummaries.add(Map.entry(id, summary)));
    }

    /** Replaces each entry of the partition table by an older one, or by none. */
    void outdateTable() {
        table.intact = random.nextBoolean();
        table.retain(_ -> false);
        Collections.shuffle(oldSummaries, random);
        oldSummaries.stream().limit(random.nextInt(6)).forEach(old -> table.put(old.getKey(), old.getValue()));
    }

    boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }

    @Override
    public long milliseconds() {
        return nowMs;
    }

    /** Advances with each call, so that the order of the least recently used logs is reproducible. */
    @Override
    public long nanoseconds() {
        return TimeUnit.MILLISECONDS.toNanos(++nowMs);
    }

    @Override
    public void sleep(long ms) {
        advance(ms);
    }

    void advance(long ms) {
        nowMs += ms;
    }

    @Override
    public void waitObject(Object object, Supplier<Boolean> condition, long deadlineMs) {
        throw new UnsupportedOperationException();
    }
}
