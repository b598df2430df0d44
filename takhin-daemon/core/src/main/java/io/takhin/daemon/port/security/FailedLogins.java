package io.takhin.daemon.port.security;

import io.takhin.common.config.Limit;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Slows down logins after repeated failures: those of a user from one address after {@value #USER_FAILURES} failures,
 * and all from an address after {@value #ADDRESS_FAILURES}, until one succeeds or none has failed for ten minutes. So
 * nobody can lock out a user, or clients at other addresses. Logins with a token name no user and count only for the
 * address. An address is an IPv4 address, or a /64 network of IPv6. Thread-safe.
 */
final class FailedLogins {

    private static final int USER_FAILURES = 10;

    @Limit(
            of = "Logins of a user from one address after 10 failures, as the interval between them in ms",
            value = "further ones wait up to 5 s, but are not refused")
    private static final int USER_INTERVAL_MS = 500;

    /**
     * The maximum wait for a user. It is short, because clients with the right password may share an address with
     * clients that retry a wrong password, as behind NAT.
     */
    private static final long USER_WAIT_MAX_NS = TimeUnit.SECONDS.toNanos(5);

    private static final int ADDRESS_FAILURES = 100;

    @Limit(
            of = "Logins from one address after 100 failures, as the interval between them in ms",
            value = "further ones wait up to 10 s, and fail with OVERLOADED if that is not enough")
    private static final int ADDRESS_INTERVAL_MS = 20;

    private static final long WAIT_MAX_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long FORGET_NS = TimeUnit.MINUTES.toNanos(10);

    /**
     * Maximum number of entries, which limits the memory that clients can use. The least recently used entry is
     * dropped.
     */
    private static final int ENTRIES_MAX = 10_000;

    private static final String ALL_USERS = "";

    private record Key(String address, String user) {}

    /**
     * Recent failures.
     *
     * @param count how many, since the last success
     * @param lastNs when the last one happened
     * @param nextNs the earliest time of the next login that has to wait
     */
    private record Failures(int count, long lastNs, long nextNs) {}

    private final LongSupplier nanoTime;
    private final LinkedHashMap<Key, Failures> recent = new LinkedHashMap<>();

    /** Starts without failures. */
    FailedLogins(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Reserves a time for a login, and returns how long it has to wait; empty if the wait would be too long. */
    synchronized Optional<Duration> reserve(InetAddress address, String user) {
        long now = nanoTime.getAsLong();
        var ofUser = new Key(text(address), user);
        var ofAddress = new Key(text(address), ALL_USERS);
        long wait = waitNs(ofAddress, ADDRESS_FAILURES, now);
        if (wait > WAIT_MAX_NS) {
            return Optional.empty();
        }
        reserve(ofAddress, now + wait, ADDRESS_INTERVAL_MS);
        if (!ofUser.equals(ofAddress)) {
            wait = Math.max(wait, Math.min(USER_WAIT_MAX_NS, waitNs(ofUser, USER_FAILURES, now)));
            reserve(ofUser, now + wait, USER_INTERVAL_MS);
        }
        return Optional.of(Duration.ofNanos(wait));
    }

    private long waitNs(Key key, int allowed, long now) {
        var failures = recent.get(key);
        if (failures != null && now - failures.lastNs > FORGET_NS) {
            recent.remove(key);
            return 0;
        }
        return failures == null || failures.count < allowed ? 0 : Math.max(0, failures.nextNs - now);
    }

    private void reserve(Key key, long atNs, int intervalMs) {
        recent.computeIfPresent(
                key,
                (_, failures) -> new Failures(
                        failures.count, failures.lastNs, atNs + TimeUnit.MILLISECONDS.toNanos(intervalMs)));
    }

    /** Called with the result of each login. */
    synchronized void ended(InetAddress address, String user, boolean successful) {
        for (var key : new HashSet<>(List.of(new Key(text(address), user), new Key(text(address), ALL_USERS)))) {
            var before = recent.remove(key);
            if (!successful) {
                long now = nanoTime.getAsLong();
                recent.put(
                        key,
                        before == null
                                ? new Failures(1, now, now)
                                : new Failures(before.count + 1, now, before.nextNs));
            }
        }
        while (recent.size() > ENTRIES_MAX) {
            recent.pollFirstEntry();
        }
    }

    private static String text(InetAddress address) {
        var hex = HexFormat.of().formatHex(address.getAddress());
        return hex.substring(0, Math.min(hex.length(), 16));
    }
}
