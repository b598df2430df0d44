package io.takhin.daemon.cluster.group;

import io.takhin.daemon.cluster.apply.MetadataGroup;
import io.takhin.daemon.port.NodeTime;
import java.time.Duration;

/**
 * Limits how long the data groups of a node acknowledge entries based on outdated metadata. A data group can have its
 * majority among nodes that are paused or disconnected from the metadata group, and those nodes don't learn that the
 * data group has been replaced. So they stop acknowledging when their lease expires, and a recovery waits for the
 * expiry. Each linearizable read of the metadata renews the lease from the time at which it began, so a reply that
 * arrives after a pause does not renew it. Thread-safe.
 */
public final class MetadataLease {

    private final RaftGroupMember<MetadataGroup> metadata;
    private final NodeTime time;
    private final Duration duration;
    private final long startNanos;

    MetadataLease(RaftGroupMember<MetadataGroup> metadata, Duration duration) {
        this.metadata = metadata;
        this.time = metadata.time();
        this.duration = duration;
        this.startNanos = time.nanoTime();
    }

    /** How long a node acknowledges entries after its last contact with the metadata leader. */
    public Duration duration() {
        return duration;
    }

    /** Renews the lease in the background; to be called every second or two. */
    public void renew() {
        var _ = metadata.client().barrier(duration.dividedBy(3));
    }

    /** Whether the metadata of this node may be outdated by more than the duration. */
    public boolean hasExpired() {
        long oldest = time.nanoTime() - duration.toNanos();
        return !metadata.client().isConfirmedSince(oldest) && startNanos - oldest < 0;
    }
}
