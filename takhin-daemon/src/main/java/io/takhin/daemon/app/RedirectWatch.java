package io.takhin.daemon.app;

import java.util.Optional;
import java.util.concurrent.ScheduledThreadPoolExecutor;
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
    /** The node is isolated once it has known no leader for some time, which no event reports. */
    private static final long INTERVAL_MS = 100;

    private final Supplier<Optional<String>> reason;
    private final Consumer<Optional<String>> redirect;
    private final BooleanSupplier closed;
    private final ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(
            1, Thread.ofPlatform().daemon().name("takhin-redirect-watch").factory());
    private Optional<String> current = Optional.empty();

    /** Passes each new reason to {@code redirect}; none means that clients are served again. */
    RedirectWatch(Supplier<Optional<String>> reason, Consumer<Optional<String>> redirect, BooleanSupplier closed) {
        this.reason = reason;
        this.redirect = redirect;
        this.closed = closed;
    }

    void start() {
        var _ = thread.scheduleWithFixedDelay(this::check, 0, INTERVAL_MS, TimeUnit.MILLISECONDS);
    }

    private void check() {
        if (closed.getAsBoolean()) {
            thread.shutdown();
        } else {
            set(reason.get());
        }
    }

    private void set(Optional<String> next) {
        if (!next.equals(current)) {
            current = next;
            // Before it is logged, because the log may be on a disk that hangs.
            redirect.accept(next);
            next.ifPresentOrElse(
                    why -> LOG.atInfo().addKeyValue("reason", why).log("Kafka clients are redirected to other nodes"),
                    () -> LOG.atInfo().log("Kafka clients are served again"));
        }
    }
}
