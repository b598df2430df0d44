package io.takhin.daemon.admin.stream;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.schema.SchemaDecoder;
import io.takhin.common.schema.SchemaId;
import io.takhin.daemon.admin.search.RecordMatcher;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decodes keys and values with a schema registry, on a thread of its own, so that replies do not wait for a slow
 * registry. While it can't be reached, it is not used for a while; after another error, only that schema is not
 * requested. Thread-safe.
 */
final class SchemaTexts {

    private static final Logger LOG = LoggerFactory.getLogger(SchemaTexts.class);

    private static final int QUEUE_LENGTH = 100;
    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(30);
    private static final int FAILED_MAX = 1000;

    /** The key in {@code failed} that stands for all schemas. */
    private static final SchemaId ALL = new SchemaId(0, null);

    private final Supplier<SchemaDecoder> decoders;
    private final ThreadPoolExecutor thread = new ThreadPoolExecutor(
            1,
            1,
            10,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(QUEUE_LENGTH),
            Thread.ofVirtual().name("takhin-decode").factory());

    // Used only by the decoding thread. The decoder's libraries are loaded on first use.
    private @Nullable SchemaDecoder decoder;

    /** When to request schemas again that the registry failed to return, by id. */
    private final Map<SchemaId, Long> failed = new ConcurrentHashMap<>();

    /** Creates a decoder on first use. */
    SchemaTexts(Supplier<SchemaDecoder> decoders) {
        this.decoders = decoders;
        thread.allowCoreThreadTimeOut(true);
    }

    /** Decodes a frame to JSON; empty if that is impossible, or takes longer than {@code timeoutNs}. */
    Optional<String> json(byte[] bytes, long timeoutNs) throws InterruptedException {
        var id = Objects.requireNonNull(SchemaId.ofFrame(ByteBuffer.wrap(bytes)));
        if (timeoutNs <= 0 || isPaused(ALL) || isPaused(id)) {
            return Optional.empty();
        }
        Future<String> json;
        try {
            json = thread.submit(() -> decode(id, bytes));
        } catch (RejectedExecutionException e) {
            return Optional.empty();
        }
        try {
            return Optional.of(json.get(timeoutNs, TimeUnit.NANOSECONDS));
        } catch (ExecutionException | TimeoutException e) {
            LOG.atDebug().addKeyValue("reason", e.toString()).log("A key or value is not decoded");
            return Optional.empty();
        } finally {
            json.cancel(false);
        }
    }

    private boolean isPaused(SchemaId id) {
        var untilNs = failed.get(id);
        return untilNs != null && System.nanoTime() - untilNs < 0;
    }

    private String decode(SchemaId id, byte[] bytes) {
        try {
            var current = decoder == null ? decoders.get() : decoder;
            decoder = current;
            return current.toJson(bytes, RecordMatcher.DECODED_CHARS_MAX);
        } catch (TakhinException e) {
            if (!Set.of(ErrorCode.NOT_FOUND, ErrorCode.BAD_DATA, ErrorCode.UNAUTHORIZED)
                    .contains(e.error().code())) {
                if (failed.size() >= FAILED_MAX) {
                    failed.clear();
                }
                failed.put(isConnectionError(e.getCause()) ? ALL : id, System.nanoTime() + PAUSE_NS);
                LOG.atWarn().addKeyValue("reason", e.getMessage()).log("Can't decode keys and values with schemas");
            }
            throw e;
        }
    }

    private static boolean isConnectionError(@Nullable Throwable cause) {
        return cause instanceof SocketException
                || cause instanceof SocketTimeoutException
                || cause instanceof UnknownHostException
                || cause instanceof SSLException;
    }
}
