package io.takhin.daemon.backup;

import io.takhin.common.store.ObjectStore;
import io.takhin.common.store.StoredObject;
import io.takhin.daemon.port.BlockingCall;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Counts the requests to a store, and notices if it stops answering. Thread-safe. */
final class MeteredStore implements ObjectStore {

    private static final long WINDOW_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final ObjectStore store;

    /** When each request in flight began or last made progress, by its thread. */
    private final Map<Thread, Long> inFlight = new ConcurrentHashMap<>();

    private long bytes;
    private long requests;
    private long errors;
    private long windowNanos = System.nanoTime();
    private long windowBytes;
    private long bytesPerSecond;

    /** The start time of the request that failed last; null after a request has succeeded. */
    private @Nullable Long failedSinceNanos;

    /**
     * The totals since the start.
     *
     * @param bytesPerSecond in the last complete minute
     */
    record Totals(long bytes, long bytesPerSecond, long requests, long errors) {}

    MeteredStore(ObjectStore store) {
        this.store = store;
    }

    private <T> T metered(long size, BlockingCall<T> request) throws IOException {
        progress();
        boolean answered = false;
        try {
            var result = request.get();
            answered = true;
            return result;
        } catch (NoSuchFileException e) {
            answered = true;
            throw e;
        } finally {
            ended(answered, size, inFlight.remove(Thread.currentThread()));
        }
    }

    private void progress() {
        inFlight.put(Thread.currentThread(), System.nanoTime());
    }

    private synchronized void ended(boolean answered, long size, @Nullable Long beganNanos) {
        requests++;
        errors += answered ? 0 : 1;
        bytes += answered ? size : 0;
        failedSinceNanos = answered ? null : beganNanos;
    }

    synchronized Totals totals() {
        long elapsedNanos = System.nanoTime() - windowNanos;
        if (elapsedNanos >= WINDOW_NANOS) {
            bytesPerSecond = (bytes - windowBytes) / TimeUnit.NANOSECONDS.toSeconds(elapsedNanos);
            windowBytes = bytes;
            windowNanos += elapsedNanos;
        }
        return new Totals(bytes, bytesPerSecond, requests, errors);
    }

    /** For how long the oldest request in flight has had no answer. */
    Duration unanswered() {
        long nowNanos = System.nanoTime();
        return Duration.ofNanos(inFlight.values().stream()
                .mapToLong(began -> nowNanos - began)
                .max()
                .orElse(0));
    }

    /**
     * Returns the start time of the last request if it failed, because failing may have taken minutes. Otherwise
     * returns the current time.
     */
    synchronized long failingSinceNanos() {
        return failedSinceNanos == null ? System.nanoTime() : failedSinceNanos;
    }

    @Override
    public void put(String key, List<ByteBuffer> content) throws IOException {
        metered(content.stream().mapToLong(ByteBuffer::remaining).sum(), () -> {
            store.put(key, content);
            return key;
        });
    }

    @Override
    public byte[] get(String key) throws IOException {
        return metered(0, () -> store.get(key));
    }

    @Override
    public void list(String prefix, Consumer<StoredObject> each) throws IOException {
        metered(0, () -> {
            store.list(prefix, object -> {
                progress();
                each.accept(object);
            });
            return prefix;
        });
    }

    @Override
    public List<String> directories(String prefix) throws IOException {
        return metered(0, () -> store.directories(prefix));
    }

    @Override
    public void delete(List<String> keys) throws IOException {
        for (var key : keys) {
            metered(0, () -> {
                store.delete(List.of(key));
                return key;
            });
        }
    }

    @Override
    public void close() {
        store.close();
    }
}
