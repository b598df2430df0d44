package io.takhin.daemon.registry;

import io.takhin.common.model.TopicNames;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.memory.MemoryBudget;
import io.takhin.daemon.port.Backend;
import io.takhin.daemon.port.SchemaApi;
import io.takhin.daemon.port.Subscription;
import io.takhin.daemon.port.security.AccessControl;
import io.takhin.daemon.port.security.AuditTrail;
import io.takhin.daemon.registry.core.RegistryException;
import io.takhin.daemon.registry.rest.RestApi;
import java.security.SecureRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The schema registry of a node. It loads no library and starts no thread before the first request, unless the topic
 * {@code _schemas} exists: then it reads the topic in the background, so that no request waits for that. Thread-safe.
 */
public final class NodeRegistry implements SchemaApi, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(NodeRegistry.class);

    /** The state may use the heap outside the shares, divided by this. */
    private static final int STATE_DIVISOR = 2;

    /** The same for the texts of cached schemas, which need about 25 times their length when they are parsed. */
    private static final int CACHE_DIVISOR = 100;

    private static final long FOLLOW_INTERVAL_MS = 1000;

    private record Parts(SchemaTopic topic, SchemaWorker worker, ReplicatedStore store, SchemaApi api) {}

    private final Backend backend;
    private final AccessControl access;
    private final AuditTrail audit;
    private final LeaderForwarding forwarding;
    private final AtomicBoolean following = new AtomicBoolean();
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile Subscription metadata = () -> {};

    // Written with the lock of this object.
    private volatile @Nullable Parts parts;

    private NodeRegistry(Backend backend, AccessControl access, AuditTrail audit) {
        this.backend = backend;
        this.access = access;
        this.audit = audit;
        this.forwarding = new LeaderForwarding(backend, this::handleHere);
    }

    /** Starts the registry on an open backend. */
    public static NodeRegistry start(Backend backend, AccessControl access, AuditTrail audit) {
        var registry = new NodeRegistry(backend, access, audit);
        registry.forwarding.serve();
        registry.metadata = backend.onMetadata(registry::followIfUsed);
        registry.followIfUsed(backend.metadata());
        return registry;
    }

    /** Returns a backend through which clients can't write, trim, delete or misconfigure {@code _schemas}. */
    public static Backend protect(Backend backend) {
        return new ProtectedSchemas(backend);
    }

    @Override
    public Response handle(Request request) {
        return forwarding.handle(request);
    }

    private Response handleHere(Request request) {
        var known = parts;
        return (known == null ? parts() : known).api.handle(request);
    }

    private synchronized Parts parts() {
        var known = parts;
        if (known == null) {
            long memory = MemoryBudget.unsharedBytes();
            var topic = new SchemaTopic(backend);
            var worker = new SchemaWorker(memory / CACHE_DIVISOR);
            var store = new ReplicatedStore(topic, worker, memory / STATE_DIVISOR);
            known = new Parts(topic, worker, store, new RestApi(store, access, audit, new SecureRandom()));
            parts = known;
        }
        return known;
    }

    private void followIfUsed(MetadataImage image) {
        if (image.topic(TopicNames.SCHEMAS).isPresent() && following.compareAndSet(false, true)) {
            Thread.ofPlatform().daemon().name("takhin-schemas-follow").start(this::follow);
        }
    }

    private void follow() {
        var own = parts();
        try {
            do {
                try {
                    long deadline = ReplicatedStore.deadline();
                    if (own.store
                            .end()
                            .map(end -> own.topic.mayHaveMoved(end, deadline))
                            .orElse(true)) {
                        var _ = own.store.current();
                    }
                    own.topic.adopt(deadline);
                } catch (RegistryException e) {
                    // Requests report the same failure, and health reports the unavailable partition.
                    LOG.atDebug().addKeyValue("reason", e.getMessage()).log("Topic _schemas can't be read now");
                }
            } while (!closed.await(FOLLOW_INTERVAL_MS, TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Stops the threads. Requests in progress end when the backend is closed. */
    @Override
    public void close() {
        metadata.close();
        closed.countDown();
        var known = parts;
        if (known != null) {
            known.worker.close();
        }
    }
}
