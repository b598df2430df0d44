package io.takhin.common.backup.write;

import io.takhin.common.backup.BackupStore;
import io.takhin.common.backup.Manifest;
import io.takhin.common.backup.ManifestKey;
import io.takhin.common.backup.RestorePoint;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Stores the manifests of one writer. It begins a new chain with a full manifest once the deltas together are as large
 * as the last full one, so that the cost follows the changes and a reader needs at most twice the bytes. Used by one
 * thread.
 */
final class ManifestChain {

    /** Bounds the requests to read a restore point. */
    private static final int DELTAS_MAX = 500;

    private final BackupStore store;
    private final String writer;
    private final Duration ageMax;
    private long sequence = 1;

    /** The last manifest; null if the next one has to be full. */
    private @Nullable RestorePoint parent;

    /** The size of each object of the chain, by its key. */
    private final Map<String, Long> sizes = new HashMap<>();

    /** The last manifest that was stored, also if the next one has to be full. */
    private @Nullable ManifestKey last;

    private boolean lost;
    private long baseMs;
    private long bytesLeft;

    /**
     * Creates an empty chain.
     *
     * @param ageMax the maximum time that a chain spans. A chain can only expire as a whole
     */
    ManifestChain(BackupStore store, String writer, Duration ageMax) {
        this.store = store;
        this.writer = writer;
        this.ageMax = ageMax;
    }

    /** The sequence number of the next manifest. */
    long sequence() {
        return sequence;
    }

    /** Makes the next manifest a full one. */
    void restart() {
        parent = null;
    }

    /** Whether the store was found to have lost a manifest since the last call. */
    boolean takeLoss() {
        boolean found = lost;
        lost = false;
        return found;
    }

    /** Stores the next manifest. {@code withKey} creates its restore point from its key. */
    RestorePoint append(long timeMs, boolean complete, Function<ManifestKey, RestorePoint> withKey) throws IOException {
        boolean intact = last == null || isStored(last);
        lost |= !intact;
        var before = parent;
        if (before != null
                && (bytesLeft <= 0
                        || sequence - before.key().base() > DELTAS_MAX
                        || Math.abs(timeMs - baseMs) > ageMax.toMillis()
                        || !intact)) {
            before = null;
        }
        long base = before == null ? sequence : before.key().base();
        var point = withKey.apply(new ManifestKey(store.copy(), writer, base, sequence, timeMs, complete));
        // After a failure the store may or may not have the manifest, so nothing may depend on it or reuse its number.
        parent = null;
        sequence++;
        int bytes = store.putManifest(point.key(), Manifest.of(point, before));
        if (before == null) {
            sizes.clear();
        }
        sizes.put(point.key().key(), (long) bytes);
        parent = point;
        last = point.key();
        bytesLeft = before == null ? bytes : bytesLeft - bytes;
        baseMs = before == null ? timeMs : baseMs;
        return point;
    }

    /**
     * Whether the store still lists every manifest of the chain with its size. A delta to a lost one would be useless.
     */
    private boolean isStored(ManifestKey newest) throws IOException {
        var listed = new HashMap<String, Long>();
        store.store().list(newest.chainPrefix(), object -> listed.put(object.key(), object.bytes()));
        return listed.entrySet().containsAll(sizes.entrySet());
    }
}
