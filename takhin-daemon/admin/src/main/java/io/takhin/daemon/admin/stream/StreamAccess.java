package io.takhin.daemon.admin.stream;

import io.takhin.daemon.admin.access.Permits;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The permission of a stream's client, checked while the stream is open: it can end at any time, because a token
 * expires or is revoked, the user is deleted, or an ACL is changed. Thread-safe.
 */
final class StreamAccess {

    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private final Supplier<Permits> permits;
    private final Consumer<Permits> rule;
    private final AtomicLong checkedNs = new AtomicLong();

    /**
     * Checks the permission for the first time.
     *
     * @param permits authenticates the client again at each call
     * @param rule throws if a permission is missing
     * @throws io.takhin.common.error.TakhinException UNAUTHENTICATED or UNAUTHORIZED
     */
    StreamAccess(Supplier<Permits> permits, Consumer<Permits> rule) {
        this.permits = permits;
        this.rule = rule;
        rule.accept(permits.get());
        checkedNs.set(System.nanoTime());
    }

    /** Repeats the check if the last one was more than a second ago. Throws the same exceptions as the constructor. */
    void require() {
        long now = System.nanoTime();
        long last = checkedNs.get();
        if (now - last > INTERVAL_NS && checkedNs.compareAndSet(last, now)) {
            rule.accept(permits.get());
        }
    }
}
