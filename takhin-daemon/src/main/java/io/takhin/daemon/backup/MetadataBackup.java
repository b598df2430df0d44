package io.takhin.daemon.backup;

import io.takhin.common.admin.metrics.RaftGroup;
import io.takhin.common.backup.BackupKeys;
import io.takhin.common.backup.BackupMetadata;
import io.takhin.common.error.TakhinException;
import io.takhin.common.snapshot.SnapshotHeader;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.security.ClientQuota;
import io.takhin.daemon.core.security.SecurityState;
import io.takhin.daemon.port.Subscription;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.LinkedBlockingDeque;
import org.jspecify.annotations.Nullable;

/**
 * Stores the cluster's metadata after each change while this node leads it. Changes that could not be stored at once
 * are stored later with their own times, also by the next leader. Used by one thread.
 */
final class MetadataBackup {

    /** Maximum number of changes that are kept while the store is unreachable. */
    private static final int CHANGES_MAX = 1000;

    private final BackupContext context;
    private final Subscription subscription;

    /** Changes that the store may lack, the oldest first. The images share what has not changed. */
    private final BlockingDeque<Change> changes = new LinkedBlockingDeque<>(CHANGES_MAX);

    /** What the store has; null until this node leads and has read it. */
    private @Nullable BackupMetadata stored;

    private long term;

    /** Metadata, and since when this node has it, in ms since the epoch. */
    private record Change(MetadataImage image, long atMs) {}

    MetadataBackup(BackupContext context) {
        this.context = context;
        this.subscription = context.log().onMetadata(this::changed);
        changed(context.log().metadata());
    }

    void close() {
        subscription.close();
    }

    private void changed(MetadataImage image) {
        var change = new Change(image, context.clock().millis());
        while (!changes.offer(change)) {
            changes.poll();
        }
    }

    /** Stores the changes that the store lacks. */
    void store() throws IOException {
        if (!context.leadsMetadata()) {
            stored = null;
            return;
        }
        long highest = context.log().raftGroups().stream()
                .mapToLong(RaftGroup::term)
                .max()
                .orElse(0);
        if (stored == null || highest != term) {
            changed(context.log().metadata());
        }
        if (stored == null) {
            stored = newestStored().orElse(null);
        }
        for (var change = changes.peek(); change != null; change = changes.peek()) {
            store(change, highest);
            changes.remove(change);
        }
        term = highest;
    }

    private void store(Change change, long highestTerm) throws IOException {
        long newestMs = stored == null ? 0 : stored.cluster().createdAtMs();
        boolean isNewest = changes.size() == 1;
        if ((change.atMs > newestMs || isNewest)
                && !describe(change.image, highestTerm, newestMs).equals(stored)) {
            long atMs = Math.max(newestMs + 1, change.atMs);
            var current = describe(change.image, highestTerm, atMs);
            context.put(BackupKeys.metadata(context.clusterId(), atMs), current);
            stored = current;
        }
    }

    /** The newest metadata; empty if there is none, or if it is damaged or encrypted with another key. */
    private Optional<BackupMetadata> newestStored() throws IOException {
        try {
            return Optional.of(context.stored().metadata(Long.MAX_VALUE));
        } catch (TakhinException e) {
            return Optional.empty();
        }
    }

    private BackupMetadata describe(MetadataImage now, long highestTerm, long createdAtMs) {
        var security = now.security();
        return new BackupMetadata(
                BackupMetadata.VERSION,
                new SnapshotHeader(
                        context.clusterId(),
                        createdAtMs,
                        highestTerm,
                        now.control().nodeConfigs(),
                        now.topicsByName().stream().map(TopicState::definition).toList(),
                        List.of(),
                        new SnapshotHeader.Security(security.authorization(), security.nodeTls())),
                users(security),
                security.superusers(),
                security.acls(),
                security.clientQuotas().stream().map(ClientQuota::view).toList());
    }

    private static List<BackupMetadata.User> users(SecurityState security) {
        return security.users().entrySet().stream()
                .flatMap(user -> user.getValue().entrySet().stream()
                        .map(each -> new BackupMetadata.User(
                                user.getKey(),
                                each.getKey(),
                                each.getValue().salt(),
                                each.getValue().storedKey(),
                                each.getValue().serverKey(),
                                each.getValue().iterations())))
                .toList();
    }
}
