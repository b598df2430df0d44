package io.takhin.daemon.direct;

import static io.takhin.daemon.port.Records.done;
import static io.takhin.daemon.port.Records.refused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection.Reason;
import io.takhin.daemon.core.replica.Appended;
import io.takhin.daemon.core.replica.ProducerExpiry;
import io.takhin.daemon.memory.StateLimit;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.NewTopic;
import io.takhin.daemon.port.RecordedFaults;
import io.takhin.daemon.port.Records;
import io.takhin.daemon.storage.TestStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The producers and the retention of a standalone node, also across restarts. */
class StandaloneProducersTest {

    /** What the next start finds. */
    enum Restart {
        CLEAN,
        CRASH,
        WITHOUT_SNAPSHOT,
        DAMAGED_SNAPSHOT
    }

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir
    Path temporary;

    private final RecordedFaults faults = new RecordedFaults();
    private final AtomicLong retentionLimit = new AtomicLong(Long.MAX_VALUE);
    private DirectSettings.Expiry expiry = DirectSettings.Expiry.DEFAULT;
    private long producerBytes = 1 << 30;
    private Duration clockAhead = Duration.ZERO;
    private Path data;
    private DirectBackend backend;

    private void start(String directory) throws IOException {
        data = temporary.resolve(directory);
        var usual = DirectFixture.settings();
        var real = DirectFixture.ports(data, DirectFixture.realLogs(data), faults);
        backend = DirectBackend.open(
                new DirectSettings(
                        usual.self(), "", 1, usual.flush(), 0, 2, 1, usual.queues(), usual.snapshotCommands(), expiry),
                new DirectPorts(
                        real.logs(),
                        real.rules(),
                        real.store(),
                        real.commands(),
                        real.disk(),
                        faults,
                        Clock.offset(real.clock(), clockAhead),
                        real.capacity(),
                        real.producers(),
                        new StateLimit("producer-state", producerBytes),
                        _ -> retentionLimit.get()),
                (_, _) -> {});
    }

    private void restart(Restart how) throws IOException {
        if (how == Restart.CRASH) {
            TestStore.copyDirectory(data, temporary.resolve("crashed"));
        }
        backend.close();
        var file = ProducerSnapshot.in(data).file();
        if (how == Restart.WITHOUT_SNAPSHOT) {
            Files.delete(file);
        } else if (how == Restart.DAMAGED_SNAPSHOT) {
            Files.writeString(
                    file,
                    Files.readString(file, StandardCharsets.ISO_8859_1).replace("endOffset\":", "endOffset\":1"),
                    StandardCharsets.ISO_8859_1);
        }
        start(how == Restart.CRASH ? "crashed" : "data");
    }

    @AfterEach
    void close() {
        backend.close();
        faults.assertNoBug();
    }

    private PartitionId create(Map<String, String> configs) throws Exception {
        return done(backend.createTopic(new NewTopic("t", 3, 1, configs), ChangeOptions.DEFAULT))
                .partition(1);
    }

    /** The timestamp is decades old, which must not matter. */
    private CompletableFuture<Outcome<Appended>> append(PartitionId partition, long producer, int epoch, int sequence) {
        return backend.append(partition, Records.durable(Records.idempotentAt(1000, producer, epoch, sequence, "v")));
    }

    @ParameterizedTest
    @EnumSource
    void recognizesRetriedBatchesAfterARestart(Restart how) throws Exception {
        // Given batches before and after the newest snapshot
        start("data");
        var partition = create(Map.of());
        done(append(partition, 6, 0, 0));
        restart(Restart.CLEAN);
        for (int n = 0; n < 20; n++) {
            done(append(partition, 7, 5, n));
        }

        // When
        restart(how);

        // Then
        assertEquals(new Appended(0, 1, -1, 0, true), done(append(partition, 6, 0, 0)));
        assertEquals(new Appended(16, 17, -1, 0, true), done(append(partition, 7, 5, 15)));
        assertEquals(Reason.DUPLICATE_SEQUENCE, refused(append(partition, 7, 5, 0)));
        assertEquals(Reason.OUT_OF_ORDER_SEQUENCE, refused(append(partition, 7, 5, 21)));
        assertEquals(Reason.PRODUCER_FENCED, refused(append(partition, 7, 4, 20)));
        assertEquals(new Appended(21, 22, -1, 0, false), done(append(partition, 7, 5, 20)));
    }

    @Test
    void aProducerContinuesAfterItsRecordsWereTrimmedAndTheNodeCrashed() throws Exception {
        // Given
        start("data");
        var partition = create(Map.of());
        done(append(partition, 7, 0, 0));
        restart(Restart.CLEAN);
        done(append(partition, 7, 0, 1));
        assertEquals(2L, done(backend.trim(partition, -1, ChangeOptions.DEFAULT)));

        // When
        restart(Restart.CRASH);

        // Then
        assertEquals(new Appended(1, 2, -1, 2, true), done(append(partition, 7, 0, 1)), "a retry is recognized");
        assertEquals(new Appended(2, 3, -1, 2, false), done(append(partition, 7, 0, 2)));
    }

    @Test
    void deletesExpiredRecordsUpToTheRetentionLimitAndForgetsIdleProducers() throws Exception {
        // Given
        expiry = new DirectSettings.Expiry(Duration.ofMillis(10), Duration.ofMillis(1));
        retentionLimit.set(2);
        start("data");
        var partition = create(Map.of("retention.ms", "1"));

        // When
        for (int n = 0; n < 3; n++) {
            done(append(partition, 7, 0, n));
        }

        // Then
        await("the records below the limit are deleted", () -> startOffset(partition) == 2);
        await(
                "the producer is forgotten",
                () -> done(backend.producers(partition)).isEmpty());
        assertEquals(2, startOffset(partition));
        retentionLimit.set(Long.MAX_VALUE);
        await("all records are deleted", () -> startOffset(partition) == 3);
    }

    @Test
    @Tag("long")
    void delaysNewProducersUntilOthersHaveBeenIdleForFifteenMinutes() throws Exception {
        // Given
        producerBytes = 2000;
        start("data");
        var partition = create(Map.of());
        int delayed = 0;
        while (delayed < 1000 && append(partition, delayed, 0, 0).get() instanceof Outcome.Done<Appended>) {
            delayed++;
        }
        var refusal = refused(append(partition, delayed, 0, 0));
        done(append(partition, 1, 0, 1));

        // When
        clockAhead = ProducerExpiry.IDLE_MIN;
        restart(Restart.CLEAN);

        // Then
        assertEquals(Reason.TOO_MANY_PRODUCERS, refusal);
        await(
                "the oldest producer is forgotten",
                () -> done(backend.producers(partition)).stream().noneMatch(producer -> producer.producerId() == 0));
        assertEquals(delayed + 1, done(append(partition, delayed, 0, 0)).baseOffset());
        assertEquals(delayed + 2, done(append(partition, 0, 0, 1)).baseOffset());
    }

    private long startOffset(PartitionId partition) throws Exception {
        return done(backend.fetchStatus(partition)).startOffset();
    }

    private static void await(String what, Callable<Boolean> condition) throws Exception {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.call()) {
            assertTrue(System.nanoTime() - deadline < 0, what);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
        }
    }
}
