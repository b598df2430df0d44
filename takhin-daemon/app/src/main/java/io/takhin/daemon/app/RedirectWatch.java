package io.takhin.daemon.app;

import io.takhin.daemon.port.Backend;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Redirects Kafka clients to other nodes while this node can't keep its metadata current: clients that can reach it
 * would otherwise stay. Has one thread, which ends with {@code closed}.
 */
final class RedirectWatch {

    private static final Logger LOG = LoggerFactory.getLogger(RedirectWatch.class);
    /** The polling interval. The node is isolated once it has known no leader for some time, which no event reports. */
    private static final long INTERVAL_MS = 100;

    /**
     * The polling interval while the cluster has had no change and no problem for some time. An event then signals
     * every reason to redirect clients, except for a disk that hangs.
     */
    private static final long INTERVAL_AT_REST_MS = 2000;

    private final Backend backend;
    private final Supplier<Optional<String>> reason;
    private final Consumer<Optional<String>> redirect;
    private final BooleanSupplier closed;
    private final Semaphore unsettled = new Semaphore(0);
    private Optional<String> current = Optional.empty();

    /** Passes each new reason to {@code redirect}; an empty reason means that clients are served again. */
    RedirectWatch(
            Backend backend,
            Supplier<Optional<String>> reason,
            Consumer<Optional<String>> redirect,
            BooleanSupplier closed) {
        this.backend = backend;
        this.reason = reason;
        this.redirect = redirect;
        this.closed = closed;
    }

    void start() {
        Thread.ofPlatform().daemon().name("takhin-redirect-watch").start(this::run);
    }

    private void run() {
        try (var _ = backend.onCluster(this::clusterChanged)) {
            while (!closed.getAsBoolean()) {
                set(reason.get());
                boolean resting = current.isEmpty() && backend.isAtRest();
                var _ = unsettled.tryAcquire(resting ? INTERVAL_AT_REST_MS : INTERVAL_MS, TimeUnit.MILLISECONDS);
                unsettled.drainPermits();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void clusterChanged() {
        if (!backend.isAtRest()) {
            unsettled.release();
        }
    }

    private void set(Optional<String> next) {
        if (!next.equals(current)) {
            current = next;
            // Redirects before logging, because the log may be on a disk that hangs.
            redirect.accept(next);
            next.ifPresentOrElse(
                    why -> LOG.atInfo().addKeyValue("reason", why).log("Kafka clients are redirected to other nodes"),
                    () -> LOG.atInfo().log("Kafka clients are served again"));
        }
    }
}
