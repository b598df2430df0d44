package io.takhin.daemon.app;

import io.takhin.daemon.metadata.ChronicleMetadataStore;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Initializes Chronicle Map, which generates classes and calls native code on first use (0.3 s). Runs on its own thread
 * while the daemon reads its configuration and binds its listeners.
 *
 * <p>No other thread may use Chronicle before {@link #await} has returned: its classes have cyclic static initializers,
 * which would deadlock.
 */
final class ChronicleWarmUp {

    private static final Logger LOG = LoggerFactory.getLogger(ChronicleWarmUp.class);
    private static final Duration WAIT_MAX = Duration.ofSeconds(30);

    private final Thread maps;

    private ChronicleWarmUp(Thread maps) {
        this.maps = maps;
    }

    /** Starts the initialization. */
    static ChronicleWarmUp begin() {
        var maps = Thread.ofPlatform().daemon().name("takhin-prepare-maps").start(ChronicleWarmUp::prepareMaps);
        return new ChronicleWarmUp(maps);
    }

    /** Waits until Chronicle can be used. If interrupted, returns early with the interrupt status set. */
    void await() {
        try {
            if (!maps.join(WAIT_MAX)) {
                LOG.atWarn().log("the library of the metadata store is not initialized after 30 s");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void prepareMaps() {
        try {
            ChronicleMetadataStore.prepare();
            LOG.atDebug().log("the library of the metadata store is initialized");
        } catch (RuntimeException e) {
            // Opening the store will report the cause.
            LOG.atDebug().setCause(e).log("the library of the metadata store could not be initialized");
        }
    }
}
