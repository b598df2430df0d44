package io.takhin.cli.restart;

import io.takhin.common.admin.security.Quota;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Keeps two rolling restarts of a cluster apart, also if they run on different machines. It has to work with the nodes
 * of every release, so it is stored as the quota of a client id that no client has; the limit is the time at which it
 * expires. Each holder first stores its own lease and then looks for others, so of two holders at least one sees the
 * other. Not thread-safe.
 */
public final class Lease {

    private static final String PREFIX = "takhin-cluster-restart-";
    private static final String LIMIT = "consumer_byte_rate";
    private static final Duration TERM = Duration.ofMinutes(2);
    private static final Duration RENEW_AFTER = Duration.ofSeconds(20);

    /** The quotas of the cluster. Both methods are linearizable, and throw a {@link TakhinException} if they fail. */
    interface Store {

        List<Quota> quotas();

        void alter(Quota quota, List<String> remove);
    }

    private final Store store;
    private final InstantSource clock;
    private final String clientId;
    private boolean held;

    /** The time of the last attempt to store the lease, so that a cluster without a quorum delays few steps. */
    private long renewedMs;

    Lease(Store store, InstantSource clock, String holder) {
        this.store = store;
        this.clock = clock;
        this.clientId = PREFIX + holder;
    }

    /** Whether a quota is a lease, and thus not part of the state that users declare. */
    public static boolean is(Quota quota) {
        var id = quota.clientId();
        return id != null && id.startsWith(PREFIX) && quota.user() == null;
    }

    /**
     * Takes or renews the lease.
     *
     * @throws TakhinException with CONFLICT if another restart has one; any other code if the cluster does not answer
     */
    void acquire() {
        requireFree().forEach(expired -> remove(Objects.requireNonNull(expired.clientId())));
        if (!held || isDue()) {
            held = false;
            renewedMs = clock.millis();
            double expiry = (double) clock.instant().plus(TERM).getEpochSecond();
            store.alter(new Quota(null, clientId, null, Map.of(LIMIT, expiry)), List.of());
            var _ = requireFree();
            held = true;
        }
    }

    /**
     * Checks that no other restart has a lease, and returns the expired leases.
     *
     * @throws TakhinException like {@link #acquire}
     */
    List<Quota> requireFree() {
        var others = store.quotas().stream()
                .filter(quota -> is(quota) && !clientId.equals(quota.clientId()))
                .toList();
        for (var other : others) {
            long leftSeconds = other.limits().getOrDefault(LIMIT, 0.0).longValue()
                    - clock.instant().getEpochSecond();
            if (leftSeconds > 0) {
                throw TakhinException.of(
                                ErrorCode.CONFLICT, "another takhin cluster restart is at work on this cluster")
                        .withHint("wait for its end; if it was killed, its lease expires in " + leftSeconds + "s");
            }
        }
        return others;
    }

    /** Takes or renews the lease, if that is due and possible. */
    void renew() {
        if (isDue()) {
            held = false;
            renewedMs = clock.millis();
            try {
                acquire();
            } catch (TakhinException _) {
                // No other restart begins while a node is down, and the next command needs the lease again.
            }
        }
    }

    /** Gives the lease up, if the cluster answers. */
    void release() {
        try {
            remove(clientId);
        } catch (TakhinException _) {
            // It expires, and the next restart removes it.
        }
    }

    private boolean isDue() {
        return clock.millis() - renewedMs >= RENEW_AFTER.toMillis();
    }

    private void remove(String id) {
        store.alter(new Quota(null, id, null, Map.of()), List.of(LIMIT));
    }
}
