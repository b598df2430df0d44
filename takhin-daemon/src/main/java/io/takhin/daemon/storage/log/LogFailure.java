package io.takhin.daemon.storage.log;

import io.takhin.daemon.port.log.OfflineCause;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.storage.internals.log.LogDirFailureChannel;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether I/O has failed in one open log, after which Kafka rejects all its operations. Kafka's own implementation
 * applies a failure to all logs in the parent directory until the next start. This one belongs to a single log, and is
 * replaced when that log is opened again.
 */
public final class LogFailure extends LogDirFailureChannel {

    private static final Logger LOG = LoggerFactory.getLogger(LogFailure.class);

    private final Path directory;
    private final AtomicReference<@Nullable IOException> first = new AtomicReference<>();

    LogFailure(Path directory) {
        super(1);
        this.directory = directory;
    }

    boolean hasOccurred() {
        return first.get() != null;
    }

    /** The first failure, if a full disk has caused it. */
    Optional<IOException> ofFullDisk() {
        return Optional.ofNullable(first.get()).filter(cause -> OfflineCause.of(cause) == OfflineCause.DISK_FULL);
    }

    @Override
    public boolean hasOfflineLogDir(String parent) {
        return hasOccurred();
    }

    @Override
    public void maybeAddOfflineLogDir(String parent, String message, IOException cause) {
        if (!first.compareAndSet(null, cause)) {
            return;
        }
        if (Files.exists(Path.of(parent))) {
            LOG.atError()
                    .addKeyValue("directory", directory)
                    .setCause(cause)
                    .log("I/O error; the partition's log is unusable until it is opened again: {}", message);
        } else {
            LOG.atDebug()
                    .addKeyValue("directory", directory)
                    .setCause(cause)
                    .log("Ignored an I/O error of a topic that was deleted meanwhile");
        }
    }
}
