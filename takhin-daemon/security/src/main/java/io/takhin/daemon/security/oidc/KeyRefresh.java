package io.takhin.daemon.security.oidc;

import io.takhin.daemon.retry.Retry;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Keeps the provider's keys current. Thread-safe; one thread of its own loads the keys.
 *
 * <p>The keys are loaded at an interval, and earlier for a token that no known key has signed. Anyone can send such
 * tokens, so there is a minimum pause between two loads, and all tokens that arrive meanwhile wait for the same one.
 * They wait instead of being refused, so that a flood of invalid tokens can't keep out the first token with a new key.
 * A load that fails leaves the known keys in use, however old they are.
 */
final class KeyRefresh implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(KeyRefresh.class);

    /**
     * When the keys are loaded.
     *
     * @param interval the time after a successful load
     * @param pause the minimum time after any load
     * @param tolerance how long loads may fail before that is a problem of the node, if it knows keys
     */
    record Timing(Duration interval, Duration pause, Duration tolerance) {}

    private final Supplier<KeySet> source;
    private final Timing timing;
    private final Thread thread = Thread.ofVirtual().name("takhin-oidc-keys").unstarted(this::run);
    private final CountDownLatch closed = new CountDownLatch(1);

    /** Has a permit if a token waits for the next load. */
    private final Semaphore requests = new Semaphore(0);

    private volatile KeySet keys;
    private final Retry retry = new Retry("load the keys of the identity provider");

    /** The result of the next load, if a token waits for it. Guarded by {@code this}. */
    private @Nullable CompletableFuture<Boolean> next;

    /**
     * Loads nothing before {@link #start}.
     *
     * @param source blocks until it has the keys; throws a RuntimeException with the reason if it can't get them
     */
    KeyRefresh(KeySet known, Supplier<KeySet> source, Timing timing) {
        this.keys = known;
        this.source = source;
        this.timing = timing;
    }

    /** Begins to load the keys, in the background. */
    void start() {
        thread.start();
    }

    /** The last keys that were loaded. */
    KeySet keys() {
        return keys;
    }

    /**
     * Requests a load that starts after this call, as soon as the pause allows. Completes with whether the load has
     * succeeded.
     */
    synchronized CompletableFuture<Boolean> refresh() {
        if (next == null) {
            next = new CompletableFuture<>();
            requests.release();
        }
        return next;
    }

    private synchronized Optional<CompletableFuture<Boolean>> takeRequest() {
        var taken = Optional.ofNullable(next);
        next = null;
        requests.drainPermits();
        return taken;
    }

    private void run() {
        try {
            while (true) {
                var waiting = takeRequest();
                boolean loaded = load();
                waiting.ifPresent(result -> result.complete(loaded));
                if (closed.await(timing.pause.toNanos(), TimeUnit.NANOSECONDS)) {
                    return;
                }
                var rest = loaded ? timing.interval.minus(timing.pause) : retry.remaining();
                var _ = requests.tryAcquire(rest.toNanos(), TimeUnit.NANOSECONDS);
            }
        } catch (InterruptedException e) {
            // The node is stopping.
        }
    }

    private boolean load() {
        try {
            var loaded = source.get();
            boolean isNews = !loaded.json().equals(keys.json());
            keys = loaded;
            if (loaded.isEmpty()) {
                // The provider has withdrawn all keys. The empty set takes effect, so the load counts as successful.
                retry.failed(new IOException("its key set has no public key for signatures"));
                return true;
            }
            retry.succeeded();
            if (isNews) {
                LOG.atInfo().addKeyValue("keys", loaded.ids()).log("Loaded the keys of the identity provider");
            }
            return true;
        } catch (RuntimeException e) {
            if (closed.getCount() > 0) {
                retry.failed(e, Level.WARN);
            }
            return false;
        }
    }

    /** Why tokens can't be verified, or soon may not be; empty while all is well, and during the first load. */
    Optional<String> problem() {
        var failed = retry.failure().orElse(null);
        if (failed == null) {
            return Optional.empty();
        }
        if (keys.isEmpty()) {
            return Optional.of("this node has no keys of the identity provider, so it accepts none of its tokens: "
                    + failed.reason());
        }
        return failed.duration().compareTo(timing.tolerance) < 0
                ? Optional.empty()
                : Optional.of("this node can't load the keys of the identity provider, and accepts only tokens of"
                        + " known keys: " + failed.reason());
    }

    @Override
    public void close() {
        closed.countDown();
        thread.interrupt();
    }
}
