package io.takhin.daemon.kafka.coordinator;

import io.takhin.daemon.port.ClusterState;
import io.takhin.daemon.port.Subscription;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.apache.kafka.image.MetadataDelta;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes each change of the metadata to one of Kafka's coordinators. It has a thread of its own, because a coordinator
 * blocks while it deletes the state of a topic. Changes that arrive meanwhile are merged.
 */
public final class ImageFeed implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ImageFeed.class);

    private final ClusterState backend;
    private final BiConsumer<MetadataDelta, org.apache.kafka.image.MetadataImage> coordinator;
    private final ExecutorService thread;
    private final KafkaImages images = new KafkaImages();

    private volatile @Nullable Subscription metadata;

    /** Creates a feed; {@link #start} starts it. */
    public ImageFeed(
            ClusterState backend,
            BiConsumer<MetadataDelta, org.apache.kafka.image.MetadataImage> coordinator,
            String threadName) {
        this.backend = backend;
        this.coordinator = coordinator;
        // Holds at most one task, because each task passes on the latest image.
        this.thread = new ThreadPoolExecutor(
                1,
                1,
                0,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(1),
                Thread.ofPlatform().daemon().name(threadName).factory(),
                new ThreadPoolExecutor.DiscardPolicy());
    }

    /** Whether {@link #start} was called. */
    public boolean isStarted() {
        return metadata != null;
    }

    /** Passes on the current metadata, and then each change. */
    public void start() {
        metadata = backend.onMetadata(_ -> thread.execute(this::update));
        thread.execute(this::update);
    }

    private void update() {
        try {
            var update = images.next(backend.metadata());
            coordinator.accept(update.delta(), update.image());
        } catch (RuntimeException e) {
            LOG.atError().setCause(e).log("Could not pass a metadata change to a coordinator");
        }
    }

    @Override
    public void close() {
        var subscription = metadata;
        if (subscription != null) {
            subscription.close();
        }
        thread.shutdownNow();
    }
}
