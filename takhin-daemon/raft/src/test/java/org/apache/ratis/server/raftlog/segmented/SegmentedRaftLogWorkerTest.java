package org.apache.ratis.server.raftlog.segmented;

import static org.apache.ratis.server.raftlog.segmented.SegmentFixture.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.ConcurrentUtils;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests Ratis's log with the replaced writer. */
class SegmentedRaftLogWorkerTest {

    private static final int AWAIT_TIMEOUT_S = 20;

    @TempDir
    private Path directory;

    private final AtomicInteger synced = new AtomicInteger();
    private final AtomicInteger failures = new AtomicInteger();
    private volatile Runnable afterSync = synced::incrementAndGet;
    private SegmentedRaftLog log;

    @BeforeEach
    void start() throws IOException {
        Files.createDirectories(directory.resolve("raft"));
        open();
    }

    private void open() throws IOException {
        log = SegmentFixture.log(SegmentFixture.storage(directory.resolve("raft")))
                .setStateMachine(new BaseStateMachine() {
                    @Override
                    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
                        failures.incrementAndGet();
                    }
                })
                .setSubmitUpdateCommitEvent(() -> afterSync.run())
                .build();
        log.open(-1, _ -> {});
    }

    @AfterEach
    void close() throws IOException {
        log.close();
    }

    @Test
    void writesInTheAppendingThreadOnRequest() {
        // Given
        var appended = new AtomicReference<CompletableFuture<Long>>();
        var answeredBy = new AtomicReference<Thread>();
        try (var pool = ConcurrentUtils.newThreadPoolWithMax(true, 0, "test")) {

            // When
            LogWriting.inCallerThread(() -> {
                appended.set(log.appendEntry(entry(0, 100)));
                var _ = appended.get().whenCompleteAsync((_, _) -> answeredBy.set(Thread.currentThread()), pool);
                assertFalse(appended.get().isDone());
            });
        }

        // Then: the entry is synced, and the pool's task ran in this thread
        assertTrue(appended.get().isDone());
        assertEquals(0, log.getFlushIndex());
        assertEquals(1, synced.get());
        assertEquals(Thread.currentThread(), answeredBy.get());
        assertFalse(LogWriting.isWriting());
    }

    @Test
    void acceptsEntriesOfConcurrentWriters() {
        // When: two threads append; while one writes, the other leaves its entry to the writer thread
        var next = new AtomicLong();
        var appending = Stream.generate(() -> CompletableFuture.runAsync(() -> {
                    for (int count = 0; count < 2_000; count++) {
                        LogWriting.inCallerThread(() -> appendNext(next));
                    }
                }))
                .limit(2)
                .toList();
        appending.forEach(SegmentedRaftLogWorkerTest::await);

        // Then
        assertEquals(4_000, await(log.appendEntry(entry(next.get(), 10))));
        assertEquals(0, failures.get());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void confirmsNoEntryInAFileThatWasDeletedOrReplaced(boolean replaced) throws IOException {
        // Given
        append(0, 0);
        try (var files = Files.walk(directory)) {
            var file = files.filter(each -> each.endsWith("log_inprogress_0"))
                    .findAny()
                    .orElseThrow();
            var bytes = Files.readAllBytes(file);
            Files.delete(file);
            if (replaced) {
                Files.write(file, bytes);
            }
        }

        // When
        var appended = log.appendEntry(entry(1, 10));

        // Then
        assertThrows(ExecutionException.class, () -> appended.get(AWAIT_TIMEOUT_S, TimeUnit.SECONDS));
        assertEquals(0, log.getFlushIndex());
        assertEquals(1, failures.get());
    }

    private void appendNext(AtomicLong next) {
        synchronized (next) {
            var _ = log.appendEntry(entry(next.getAndIncrement(), 10));
        }
    }

    @Test
    void continuesAfterTruncationPurgeAndClose() throws IOException {
        // Given: some ten files
        append(0, 99);
        assertEquals(99, log.getFlushIndex());

        // When
        await(log.truncate(50));
        append(50, 79);
        await(log.purge(30));
        append(80, 89);
        log.close();
        open();
        append(90, 99);

        // Then
        long start = log.getStartIndex();
        assertTrue(start > 20 && start <= 31, () -> "it starts at " + start);
        for (long index = start; index <= 99; index++) {
            assertEquals(entry(index, 1_000), log.get(index));
        }
        assertEquals(0, failures.get());
    }

    private void append(long first, long last) {
        var appended = LongStream.rangeClosed(first, last)
                .mapToObj(index -> log.appendEntry(entry(index, 1_000)))
                .toList();
        appended.forEach(SegmentedRaftLogWorkerTest::await);
    }

    @Test
    void confirmsRepeatedEntriesOnlyWhenTheyAreSynced() {
        // Given
        for (long index = 0; index < 300; index++) {
            var sent = List.of(entry(index, 10));
            log.append(sent);

            // When: the leader did not get the answer and sends them again
            var repeated = log.append(sent);

            // Then
            await(repeated.getLast());
            assertTrue(log.getFlushIndex() >= index, "entry " + index + " was confirmed before it was synced");
        }
    }

    @Test
    void confirmsNoRepeatedEntryAfterAFailure() throws IOException {
        // Given: the entries are in memory, and their file can't be created
        Files.move(directory.resolve("raft/current"), directory.resolve("raft/gone"));
        var sent = List.of(entry(0, 10), entry(1, 10));
        assertThrows(CompletionException.class, () -> await(log.append(sent).getLast()));
        Files.move(directory.resolve("raft/gone"), directory.resolve("raft/current"));

        // When
        var repeated = log.append(sent);

        // Then
        assertThrows(CompletionException.class, () -> await(repeated.getLast()));
        assertEquals(-1, log.getFlushIndex());
    }

    @Test
    void doesNotCountTruncatedEntriesAsSynced() {
        for (long index = 1; index < 100; index++) {
            // Given: a synced entry
            await(log.append(List.of(entry(index - 1, 10), entry(index, 10))).getLast());

            // When: entries of a later term replace it, and are still being written
            var replaced = log.truncate(index);

            // Then
            assertTrue(log.getFlushIndex() < index, "entry " + index + " is truncated");
            await(replaced);
            assertEquals(index - 1, log.getFlushIndex());
        }
    }

    @Test
    void rejectsWritesAfterAFailure() throws IOException {
        // Given: the directory is gone
        append(0, 3);
        Files.move(directory.resolve("raft/current"), directory.resolve("raft/gone"));

        // When
        var appended = LongStream.range(4, 30)
                .mapToObj(index -> log.appendEntry(entry(index, 1_000)))
                .toList();

        // Then
        assertThrows(CompletionException.class, () -> await(appended.getLast()));
        Files.move(directory.resolve("raft/gone"), directory.resolve("raft/current"));
        assertThrows(CompletionException.class, () -> await(log.appendEntry(entry(30, 1_000))));
        assertTrue(log.getFlushIndex() < 29);
        assertEquals(1, failures.get());
    }

    @Test
    void reportsNoFailureOfAWriterThatOutlivesItsLog() throws IOException {
        // Given: the writer hangs with an entry in its queue, and the close stops waiting for it
        var hanging = new CompletableFuture<Boolean>();
        var released = new CompletableFuture<Boolean>();
        afterSync = () -> {
            hanging.complete(true);
            await(released);
        };
        var _ = log.appendEntry(entry(0, 10));
        await(hanging);
        var queued = log.appendEntry(entry(1, 10));
        Thread.currentThread().interrupt();
        log.close();
        assertTrue(Thread.interrupted());

        // When
        Files.move(directory.resolve("raft/current"), directory.resolve("raft/gone"));
        released.complete(true);

        // Then
        assertThrows(ExecutionException.class, () -> queued.get(AWAIT_TIMEOUT_S, TimeUnit.SECONDS));
        assertEquals(0, failures.get());
    }

    private static <T> T await(CompletableFuture<T> future) {
        return future.orTimeout(AWAIT_TIMEOUT_S, TimeUnit.SECONDS).join();
    }
}
