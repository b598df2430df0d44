package io.takhin.daemon.app;

import io.takhin.common.admin.metrics.BackupMetrics;
import io.takhin.common.backup.BackupSecret;
import io.takhin.common.config.BackupConfig;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.model.PartitionId;
import io.takhin.common.store.ObjectStore;
import io.takhin.common.store.ObjectStores;
import io.takhin.daemon.backup.Backup;
import io.takhin.daemon.backup.BackupOptions;
import io.takhin.daemon.port.Backend;
import io.takhin.daemon.port.log.RetentionLimit;
import io.takhin.daemon.port.log.TopicConfigRules;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The continuous backup of this node, if one is configured. Started and closed by the thread that opens the node. */
final class NodeBackup implements AutoCloseable {

    private final Optional<BackupOptions> options;
    private final boolean keepsRecords;
    private volatile @Nullable Backup running;

    /**
     * Reads the configuration.
     *
     * @throws TakhinException with USAGE if the URL or the file with the key is invalid
     */
    NodeBackup(BackupConfig config) {
        this.keepsRecords = !config.url().isEmpty() && config.keepUntilStored();
        this.options = config.url().isEmpty()
                ? Optional.empty()
                : Optional.of(new BackupOptions(
                        config.url(),
                        store(config.url()),
                        secret(config),
                        config.interval(),
                        config.retention(),
                        config.bytesPerSecond().bytes()));
    }

    private static ObjectStore store(String url) {
        try {
            return ObjectStores.open(url);
        } catch (TakhinException e) {
            throw TakhinException.of(
                    e.error().code(), "backup.url: " + e.error().message(), e);
        }
    }

    private static Optional<BackupSecret> secret(BackupConfig config) {
        if (config.keyFile().isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(BackupSecret.of(OperatorFile.secret(config.keyFile())));
        } catch (IllegalArgumentException e) {
            throw TakhinException.of(ErrorCode.USAGE, "backup.keyFile: " + e.getMessage(), e);
        }
    }

    /** Begins to store what the node leads. */
    void start(Backend backend, TopicConfigRules rules) {
        running = options.map(set -> Backup.start(set, backend, rules)).orElse(null);
    }

    /** What the node stores; empty without a backup, or before it has started. */
    Optional<BackupMetrics> metrics() {
        return Optional.ofNullable(running).map(Backup::metrics);
    }

    /** Why nothing was stored for a while; empty without a problem. */
    Optional<String> problem() {
        return Optional.ofNullable(running)
                .flatMap(Backup::problem)
                .map(text -> keepsRecords ? text + "; until then retention deletes no records" : text);
    }

    /** The offset before which retention may delete records, see {@link RetentionLimit}. */
    long deletable(PartitionId partition) {
        var started = running;
        if (!keepsRecords) {
            return Long.MAX_VALUE;
        }
        return started == null ? 0 : started.storedEnd(partition);
    }

    /** Takes at most some seconds. */
    @Override
    public void close() {
        var started = running;
        if (started != null) {
            started.close();
        } else {
            options.ifPresent(set -> set.store().close());
        }
    }
}
