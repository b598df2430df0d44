package io.takhin.daemon.app;

import io.takhin.common.admin.cluster.BackupFind;
import io.takhin.common.admin.metrics.BackupMetrics;
import io.takhin.common.backup.BackupSecret;
import io.takhin.common.backup.write.Cut;
import io.takhin.common.config.BackupConfig;
import io.takhin.common.config.Configuration;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.model.PartitionId;
import io.takhin.common.store.ObjectStore;
import io.takhin.common.store.ObjectStores;
import io.takhin.daemon.app.settings.OperatorFile;
import io.takhin.daemon.backup.Backup;
import io.takhin.daemon.backup.BackupOptions;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.file.OperatingSystem;
import io.takhin.daemon.port.Backend;
import io.takhin.daemon.port.log.TopicConfigRules;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects the configuration and the life cycle of a node to its {@link Backup}. Opened and closed by the thread that
 * opens the node; the other methods are thread-safe.
 */
final class NodeBackup implements AutoCloseable {

    private final Optional<BackupOptions> options;
    private final boolean alwaysWaits;
    private final BooleanSupplier isShortOfSpace;
    private volatile @Nullable Backup opened;
    private volatile boolean started;

    /**
     * Reads the configuration.
     *
     * @throws TakhinException with USAGE if the URL or the file with the key is invalid
     */
    NodeBackup(Configuration configuration, BooleanSupplier isShortOfSpace) {
        var config = configuration.backup();
        this.alwaysWaits = config.keepUntilStored();
        this.isShortOfSpace = isShortOfSpace;
        if (config.url().isEmpty()) {
            this.options = Optional.empty();
            return;
        }
        var _ = secret(config);
        this.options = Optional.of(new BackupOptions(
                config.url(),
                store(config.url()),
                () -> secret(config),
                config.interval(),
                config.retention(),
                config.bytesPerSecond().bytes(),
                "node " + configuration.node().id() + " on "
                        + OperatingSystem.current().hostName().orElse("an unknown host") + ", "
                        + configuration.node().dataDir()));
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
        } catch (IllegalArgumentException | TakhinException e) {
            throw TakhinException.of(ErrorCode.USAGE, "backup.keyFile: " + e.getMessage(), e);
        }
    }

    /** Takes part in cuts from now on, and returns the backend that the rest of the node has to use. */
    Backend guard(Backend backend, TopicConfigRules rules) {
        var backup = new Backup(backend, rules, options);
        opened = backup;
        return backup.guarded();
    }

    /** Starts the continuous backup, if one is configured. */
    void start() {
        Objects.requireNonNull(opened, "guarded before").start();
        started = true;
    }

    /** Makes a consistent cut. Must only be called while the backend is open. */
    CompletableFuture<Outcome<Cut>> cut() {
        return Objects.requireNonNull(opened, "guarded before").cut();
    }

    /** See {@link Backup#find}. Must only be called while the backend is open. */
    CompletableFuture<Outcome<BackupFind.Reply>> find(BackupFind.Request request) {
        return Objects.requireNonNull(opened, "guarded before").find(request);
    }

    /** The state of the continuous backup; empty without one, or before the backend is open. */
    Optional<BackupMetrics> metrics() {
        return Optional.ofNullable(opened).flatMap(Backup::metrics);
    }

    /** The backup problem for the health report; empty if there is none. */
    Optional<String> problem() {
        return Optional.ofNullable(opened)
                .flatMap(Backup::problem)
                .map(text -> text + (retentionWaits() ? "; retention deletes no records that are not stored" : "")
                        + "; see takhin backup status");
    }

    /** The offset before which retention may delete records, see {@link io.takhin.daemon.port.log.RetentionLimit}. */
    long deletable(PartitionId partition) {
        var backup = opened;
        if (!retentionWaits()) {
            return Long.MAX_VALUE;
        }
        return backup == null ? 0 : backup.storedEnd(partition);
    }

    private boolean retentionWaits() {
        return options.isPresent() && (alwaysWaits || !isShortOfSpace.getAsBoolean());
    }

    /** Stores what is pending, and stops. Takes at most about 15 s. */
    @Override
    public void close() {
        var backup = opened;
        if (backup == null) {
            options.ifPresent(set -> set.store().close());
            return;
        }
        if (started) {
            backup.storeLastRecords();
        }
        backup.close();
    }
}
