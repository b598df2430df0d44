package io.takhin.daemon.admin.stream;

import io.takhin.common.admin.stream.ConsumeMessage;
import io.takhin.common.admin.stream.ConsumeRequest;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.net.BytePool;
import io.takhin.daemon.admin.Offsets;
import io.takhin.daemon.port.Partitions;
import io.takhin.daemon.port.RecordBatches;
import io.takhin.daemon.port.Subscription;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.IntUnaryOperator;

/**
 * A consume stream. Partitions with unread records are queued and read in turn, one read each. The others are queued
 * again when records are appended. With a search, only the matches are sent; {@link NewestSearch} reads in its own
 * order.
 */
final class ConsumeSession {

    private static final Duration REPLICA_TIMEOUT = Duration.ofSeconds(30);

    private final Partitions partitions;
    private final StreamAccess access;
    private final ConsumeOutput out;
    private final IntUnaryOperator delayMs;

    // Contains each cursor at most once.
    private final BlockingQueue<Cursor> ready = new LinkedBlockingQueue<>();
    private final PartitionReader reader;
    private final Optional<Matches> matches;
    private final boolean backup;

    /**
     * Creates a session.
     *
     * @param readBytes how much to read at once
     * @param delayMs for how long to delay this many bytes of batches because of quotas, in ms
     * @param matches empty without a search
     */
    ConsumeSession(
            Partitions partitions,
            RecordBatches records,
            StreamAccess access,
            ConsumeRequest request,
            ConsumeOutput out,
            BytePool pool,
            int readBytes,
            IntUnaryOperator delayMs,
            Optional<Matches> matches) {
        this.matches = matches;
        this.partitions = partitions;
        this.access = access;
        this.out = out;
        this.delayMs = delayMs;
        this.reader =
                new PartitionReader(partitions, records, Ranges.isolation(request.readCommitted()), readBytes, pool);
        this.backup = Objects.requireNonNullElse(request.backup(), false);
        if (backup) {
            reader.holdExpirations();
        }
    }

    /**
     * Serves the stream until the end offsets of all partitions are reached. {@code check} runs before each read, and
     * can end it with an error.
     */
    void run(Ranges.Pinned pinned, Runnable check) throws IOException, InterruptedException {
        out.send(pinned.opened());
        out.flush();
        var subscriptions = new ArrayList<Subscription>();
        try {
            int open = 0;
            for (var cursor : pinned.cursors()) {
                if (!cursor.done()) {
                    open++;
                    subscriptions.add(partitions.onAppend(cursor.partition, () -> enqueue(cursor)));
                    enqueue(cursor);
                }
            }
            serve(pinned.cursors(), open, check);
            out.send(new ConsumeMessage.Ended());
        } finally {
            subscriptions.forEach(Subscription::close);
            reader.close();
        }
    }

    /** Serves the stream until the newest {@code count} matches are sent. */
    void runNewest(Ranges.Pinned pinned, int count) throws IOException, InterruptedException {
        out.send(pinned.opened());
        out.flush();
        try (reader) {
            new NewestSearch(count, this::awaitBatches, matches.orElseThrow(), new Offsets(partitions))
                    .run(pinned.cursors());
            out.send(new ConsumeMessage.Ended());
        }
    }

    /** Reads at a cursor whose records exist on the leader. This node's replica may not have them yet. */
    private PartitionReader.Batches awaitBatches(Cursor cursor) throws IOException, InterruptedException {
        var read = readCounted(cursor);
        if (read.isPresent()) {
            return read.get();
        }
        long endNs = System.nanoTime() + REPLICA_TIMEOUT.toNanos();
        var appended = new Semaphore(0);
        try (var _ = partitions.onAppend(cursor.partition, appended::release)) {
            for (read = readCounted(cursor); read.isEmpty(); read = readCounted(cursor)) {
                if (cursor.done()) {
                    // Retention has deleted the records.
                    return new PartitionReader.Batches(ByteBuffer.allocate(0), cursor.position(), null);
                }
                if (System.nanoTime() - endNs > 0) {
                    throw TakhinException.of(
                            ErrorCode.OVERLOADED,
                            "timed out waiting for offset " + cursor.position() + " of " + cursor.name
                                    + " on this node");
                }
                var _ = appended.tryAcquire(Streams.ALIVE_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
            }
            return read.get();
        }
    }

    private Optional<PartitionReader.Batches> readCounted(Cursor cursor) throws IOException, InterruptedException {
        access.require();
        out.keepAlive();
        var read = reader.read(cursor);
        if (read.isPresent()) {
            delay(delayMs.applyAsInt(read.get().visible().remaining()));
        }
        return read;
    }

    private void enqueue(Cursor cursor) {
        if (cursor.enqueue()) {
            ready.add(cursor);
        }
    }

    private void serve(List<Cursor> cursors, int unfinished, Runnable check) throws IOException, InterruptedException {
        int open = unfinished;
        while (open > 0) {
            var cursor = ready.poll(Streams.ALIVE_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
            access.require();
            check.run();
            if (cursor == null) {
                out.send(new ConsumeMessage.Alive());
                out.flush();
                // The records before an end offset exist. A lagging replica may leave this node without a signal.
                cursors.stream()
                        .filter(waiting -> !waiting.done() && waiting.endExclusive != Long.MAX_VALUE)
                        .forEach(this::enqueue);
                continue;
            }
            cursor.dequeued();
            if (!cursor.done()) {
                boolean more = readOnce(cursor);
                if (cursor.done()) {
                    open--;
                } else if (more) {
                    enqueue(cursor);
                }
            }
            if (ready.isEmpty()) {
                out.flush();
                reader.pause();
            }
        }
    }

    /** Reads a partition once. Returns whether there may be more to read immediately. */
    private boolean readOnce(Cursor cursor) throws IOException, InterruptedException {
        long expected = cursor.position();
        var read = reader.read(cursor);
        if (cursor.position() > expected && !backup) {
            out.send(new ConsumeMessage.Deleted(cursor.index, expected, cursor.position()));
        }
        if (read.isEmpty()) {
            return false;
        }
        var expirations = read.get().expirations();
        if (backup && expirations != null) {
            out.send(new ConsumeMessage.Expired(cursor.index, expirations.endOffset(), expirations.hash()));
        }
        var batches = read.get().visible();
        if (batches.hasRemaining()) {
            delay(delayMs.applyAsInt(batches.remaining()));
            if (matches.isPresent()) {
                matches.get().send(cursor, batches, _ -> true);
            } else {
                out.batches(cursor.index, batches);
            }
        }
        cursor.advance(read.get().next());
        if (matches.isPresent()) {
            matches.get().remaining(cursor, cursor.position(), cursor.endExclusive);
        }
        return true;
    }

    /** Waits for {@code ms}. Sends keep-alive messages meanwhile, which fail when the connection is lost. */
    private void delay(int ms) throws IOException, InterruptedException {
        long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms);
        for (long leftNs = endNs - System.nanoTime(); leftNs > 0; leftNs = endNs - System.nanoTime()) {
            out.send(new ConsumeMessage.Alive());
            out.flush();
            out.delay(Math.min(leftNs, Streams.ALIVE_INTERVAL.toNanos()));
            access.require();
        }
    }
}
