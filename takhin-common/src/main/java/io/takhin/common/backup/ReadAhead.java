package io.takhin.common.backup;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Reads from a store on several threads, ahead of the one thread that takes the results in order, so that the latency
 * of the store matters little. The store's requests have a deadline, so the waits here have one too.
 *
 * @param <W> what is to be read
 * @param <T> the result of a read
 */
final class ReadAhead<W, T> implements AutoCloseable {

    private static final int READS_MAX = 32;

    /**
     * The divisor of the maximum heap size that gives the limit for reading ahead. Encrypted objects need twice their
     * size.
     */
    private static final int HEAP_SHARE = 8;

    private final Iterator<W> wanted;
    private final ToLongFunction<W> size;
    private final Reader<W, T> reader;
    private final Executor threads;
    private final long bytesMax;
    private final ArrayDeque<Read<W, T>> ahead = new ArrayDeque<>();
    private long bytes;
    private @Nullable W next;

    /** Reads one thing; called on any thread. */
    @FunctionalInterface
    interface Reader<W, T> {
        T read(W wanted) throws IOException;
    }

    /** A read that has been started. */
    record Read<W, T>(W wanted, Future<T> future) {

        /** Waits for the result, and throws what the reader threw. */
        T result() throws IOException {
            return Tasks.result(future);
        }
    }

    /**
     * Prepares the reads of a command, which has the heap to itself.
     *
     * @param wanted used by the thread that calls {@link #next}; may throw {@link UncheckedIOException}
     * @param size the memory that a result needs, in bytes
     */
    ReadAhead(Iterator<W> wanted, ToLongFunction<W> size, Reader<W, T> reader, Executor threads) {
        this(wanted, size, reader, threads, Runtime.getRuntime().maxMemory() / HEAP_SHARE);
    }

    /** Prepares reads with an explicit limit on the memory of the results, for reads that also run in a daemon. */
    ReadAhead(Iterator<W> wanted, ToLongFunction<W> size, Reader<W, T> reader, Executor threads, long bytesMax) {
        this.bytesMax = bytesMax;
        this.wanted = wanted;
        this.size = size;
        this.reader = reader;
        this.threads = threads;
    }

    /** The next read; empty after the last one. */
    Optional<Read<W, T>> next() throws IOException {
        for (var start = peek();
                start != null
                        && (ahead.isEmpty()
                                || (ahead.size() < READS_MAX && bytes + size.applyAsLong(start) <= bytesMax));
                start = peek()) {
            var started = start;
            ahead.add(new Read<>(started, Tasks.start(threads, () -> reader.read(started))));
            bytes += size.applyAsLong(started);
            next = null;
        }
        var read = Optional.ofNullable(ahead.poll());
        read.ifPresent(taken -> bytes -= size.applyAsLong(taken.wanted));
        return read;
    }

    private @Nullable W peek() throws IOException {
        try {
            if (next == null && wanted.hasNext()) {
                next = wanted.next();
            }
            return next;
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Cancels the reads that have not begun. */
    @Override
    public void close() {
        ahead.forEach(read -> read.future.cancel(false));
    }
}
