package io.takhin.daemon.storage;

import static io.takhin.daemon.storage.TestStore.append;
import static io.takhin.daemon.storage.TestStore.batch;
import static io.takhin.daemon.storage.TestStore.bytes;
import static io.takhin.daemon.storage.TestStore.commit;
import static io.takhin.daemon.storage.TestStore.done;
import static io.takhin.daemon.storage.TestStore.keyed;
import static io.takhin.daemon.storage.TestStore.marker;
import static io.takhin.daemon.storage.TestStore.utf8;
import static io.takhin.daemon.storage.TestStore.valuesFrom;
import static io.takhin.daemon.storage.TestStore.write;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.AppendOrigin;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.OffsetQuery;
import io.takhin.daemon.port.log.ReadRequest;
import io.takhin.daemon.port.log.ReplicaLog;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/**
 * Races between the users of a store and its background tasks never cause an error, a wrong record or a report of
 * damage. The seed repeats the operations of each thread, but not their timing.
 */
@EnabledOnOs(OS.LINUX)
class ConcurrentLogsTest {

    private static final long SEED = Long.getLong("takhin.seed", 1);
    private static final Duration DURATION = Duration.parse(System.getProperty("takhin.duration", "PT2S"));
    private static final Map<String, String> CONFIGS = Map.of(
            "cleanup.policy", "compact,delete", "min.cleanable.dirty.ratio", "0.01", "internal.segment.bytes", "20000");

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.takhin.daemon.storage");
    private final ListAppender<ILoggingEvent> warnings = new ListAppender<>();

    private final List<IOException> damage = new CopyOnWriteArrayList<>();
    private TestStore store;

    @FunctionalInterface
    private interface Step {
        void run(Random random) throws IOException;
    }

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        store = new TestStore(directory.resolve("logs"));
        store.store().onDamage((_, found) -> damage.add(found));
        warnings.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(warnings);
    }

    @AfterEach
    void close() throws IOException {
        logger.detachAppender(warnings);
        logger.setLevel(null);
        store.close();
        assertEquals(List.of(), damage);
        assertEquals(0, store.openFiles());
    }

    @ParameterizedTest
    @CsvSource({"2, 1000, false", "8, 4, true", "130, 1000, true"})
    void usersAndBackgroundTasksDoNotDisturbEachOther(int partitions, int openMax, boolean rests) throws Exception {
        // Given
        store.openMax = openMax;
        var topic = store.create("t", partitions, CONFIGS);
        var ids = topic.partitions().toList();
        var tasks = store.store().maintenance();
        var shortLived = new AtomicReference<>(store.create("gone", 1, CONFIGS));
        for (int n = 0; n < partitions; n++) {
            commit(store.log(topic, n), 0, keyed(0, "first", "0"));
        }
        Step reader = random -> read(store.log(topic, random.nextInt(partitions)), random, rests);

        // When
        runTogether(
                random -> change(store.log(topic, 2 * random.nextInt(partitions / 2)), random),
                random -> change(store.log(topic, 2 * random.nextInt(partitions / 2) + 1), random),
                reader,
                reader,
                _ -> assertEquals(Map.of(), store.store().flush(ids)),
                _ -> tasks.compact(),
                _ -> {
                    tasks.checkpoint();
                    tasks.freeSpace();
                    if (rests) {
                        store.restAll();
                    }
                },
                _ -> {
                    tasks.inspectSome();
                    tasks.expireProducers();
                    new Scrubber(
                                    store.store().partitions().stream()
                                            .flatMap(id -> store.store().find(id).stream())
                                            .toList(),
                                    store.time)
                            .run(1 << 30);
                },
                random -> {
                    change(store.log(shortLived.get()), random);
                    if (random.nextInt(20) == 0) {
                        store.store().delete(shortLived.getAndSet(store.create("gone", 1, CONFIGS)));
                    }
                });

        // Then
        assertEquals(List.of(), warnings.list);
        var before = contents(topic);
        store.crash();
        store.reopen();
        assertEquals(before, contents(topic), "seed " + SEED);
    }

    @Test
    void readersThatMissTheSameIndexRebuildItOnce() throws Exception {
        // Given
        var topic = store.create("t", 1, Map.of());
        var log = store.log(topic);
        for (int n = 0; n < 300; n++) {
            append(log, batch("x".repeat(9000)));
        }
        Callable<Object> reader = () -> done(log.read(new ReadRequest(5, 1, true, Isolation.READ_UNCOMMITTED)));

        // When
        try (var threads = Executors.newFixedThreadPool(4)) {
            for (int round = 0; round < 30; round++) {
                Files.delete(store.segment(topic, 0, ".blocks"));
                for (var read : threads.invokeAll(Collections.nCopies(4, reader), 1, TimeUnit.MINUTES)) {
                    read.get();
                }
            }
        }

        // Then
        assertEquals(30, warnings.list.size());
    }

    /** Each record has its offset as its timestamp and as its value. */
    private static void change(ReplicaLog log, Random random) throws IOException {
        long end = log.endOffset();
        var record =
                new SimpleRecord(end, utf8("key" + random.nextInt(5)), utf8(end + " ".repeat(random.nextInt(9000))));
        switch (random.nextInt(20)) {
            case 0 -> log.trimTo(random.nextLong(log.startOffset(), end + 1));
            case 1 -> log.flush();
            case 2, 3 ->
                commit(
                        log,
                        0,
                        MemoryRecords.withTransactionalRecords(Compression.NONE, 7, (short) 0, 0, record)
                                .buffer());
            case 4, 5, 6 ->
                commit(log, 0, marker(7, random.nextBoolean() ? ControlRecordType.ABORT : ControlRecordType.COMMIT));
            case 7 -> {
                done(write(log, batch("undone"), AppendOrigin.CLIENT, 0));
                log.revertTo(end);
                // The synced offsets of this store may include the reverted batch.
                log.flush();
            }
            default ->
                append(log, MemoryRecords.withRecords(Compression.NONE, record).buffer());
        }
    }

    private static void read(ReplicaLog log, Random random, boolean rests) throws IOException {
        long offset = random.nextLong(log.startOffset(), log.highWatermark() + 1);
        long found = log.offsetAt(new OffsetQuery.AtTime(offset)).timestampMs();
        assertTrue(found == -1 || found >= offset);
        var outcome = log.read(new ReadRequest(
                offset,
                1 + random.nextInt(30_000),
                true,
                random.nextBoolean() ? Isolation.READ_COMMITTED : Isolation.READ_UNCOMMITTED));
        if (outcome instanceof Outcome.Rejected<?>(var rejection) && offset < log.startOffset()) {
            assertEquals(Rejection.Reason.OFFSET_OUT_OF_RANGE, rejection.reason());
            return;
        }
        try {
            for (var batch : MemoryRecords.readableRecords(bytes(done(outcome))).batches()) {
                batch.ensureValid();
                assertTrue(batch.lastOffset() >= offset);
                if (!batch.isControlBatch()) {
                    batch.forEach(record -> assertEquals(
                            String.valueOf(record.offset()),
                            Utils.utf8(record.value()).trim()));
                }
            }
        } catch (ClosedChannelException e) {
            // A slice does not follow a file that is deleted after its log has rested.
            if (!rests) {
                throw e;
            }
        }
    }

    private List<List<String>> contents(TopicState topic) throws IOException {
        store.store().syncStartOffsets();
        var all = new ArrayList<List<String>>();
        for (int n = 0; n < topic.partitionCount(); n++) {
            var log = store.log(topic, n);
            all.add(valuesFrom(log, log.startOffset()).stream()
                    .map(String::trim)
                    .toList());
        }
        return all;
    }

    private static void runTogether(Step... steps) {
        long startNanos = System.nanoTime();
        var seeds = new Random(SEED);
        var threads = new ArrayList<FutureTask<?>>();
        for (var step : steps) {
            var random = new Random(seeds.nextLong());
            threads.add(new FutureTask<>(() -> {
                do {
                    step.run(random);
                } while (System.nanoTime() - startNanos < DURATION.toNanos());
                return null;
            }));
            Thread.ofPlatform().daemon().name("takhin-test-" + threads.size()).start(threads.getLast());
        }
        assertAll(
                "seed " + SEED,
                threads.stream().map(thread -> () -> thread.get(DURATION.toSeconds() + 60, TimeUnit.SECONDS)));
    }
}
