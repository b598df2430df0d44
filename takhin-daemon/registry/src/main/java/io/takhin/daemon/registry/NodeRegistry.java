package io.takhin.daemon.registry;

import io.takhin.common.model.TopicId;
import io.takhin.common.model.TopicNames;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.memory.MemoryBudget;
import io.takhin.daemon.memory.MemoryShare;
import io.takhin.daemon.port.Backend;
import io.takhin.daemon.port.SchemaAdmin;
import io.takhin.daemon.port.SchemaApi;
import io.takhin.daemon.port.Subscription;
import io.takhin.daemon.port.log.DecompressionLimit;
import io.takhin.daemon.port.security.AccessControl;
import io.takhin.daemon.port.security.AuditTrail;
import io.takhin.daemon.registry.admin.RegistryAdmin;
import io.takhin.daemon.registry.core.RegistryException;
import io.takhin.daemon.registry.rest.RestApi;
import io.takhin.daemon.registry.validation.BatchFields;
import io.takhin.daemon.registry.validation.Decodings;
import io.takhin.daemon.registry.validation.SchemaChecks;
import java.security.SecureRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.ObjIntConsumer;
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

    private static final String STARTING = "The node is starting.";

    private record Parts(SchemaTopic topic, SchemaWorker worker, ReplicatedStore store, SchemaApi api) {}

    private final AccessControl access;
    private final AuditTrail audit;
    private final SchemaChecks checks;
    private final SchemaAdmin admin;
    private final AtomicBoolean following = new AtomicBoolean();
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile Subscription metadata = () -> {};

    /** Null until the start. */
    private volatile @Nullable LeaderForwarding forwarding;

    // Written with the lock of this object.
    private volatile @Nullable Parts parts;

    /**
     * Creates a registry that is unavailable until {@link #start}.
     *
     * @param violations gets the number of records that violate the schema validation of a topic
     */
    public NodeRegistry(
            AccessControl access,
            AuditTrail audit,
            DecompressionLimit decompression,
            MemoryBudget memory,
            ObjIntConsumer<TopicId> violations) {
        this.access = access;
        this.audit = audit;
        var fields = new BatchFields(decompression);
        var decodings = new Decodings(memory.pool(MemoryShare.DECODING, Long.MAX_VALUE), memory.heapBytes());
        this.checks = new SchemaChecks(() -> parts().store, fields, decodings, violations);
        this.admin = new RegistryAdmin(() -> parts().store, access, fields, decodings);
    }

    /** Returns a backend through which clients can neither damage {@code _schemas} nor evade a topic's validation. */
    public Backend guard(Backend backend) {
        return new SchemaGuard(backend, checks);
    }

    /** Starts the registry on a backend that is ready. */
    public void start(Backend backend) {
        var started = new LeaderForwarding(backend, this::handleHere);
        forwarding = started;
        started.serve();
        metadata = backend.onMetadata(this::followIfUsed);
        followIfUsed(backend.metadata());
    }

    /** The methods of the admin RPC. */
    public SchemaAdmin admin() {
        return admin;
    }

    @Override
    public Response handle(Request request) {
        var started = forwarding;
        return started == null ? Response.error(503, 503, STARTING) : started.handle(request);
    }

    private Response handleHere(Request request) {
        return parts().api.handle(request);
    }

    private Parts parts() {
        var known = parts;
        return known == null ? createParts() : known;
    }

    private synchronized Parts createParts() {
        var started = forwarding;
        if (started == null) {
            throw RegistryException.Code.UNAVAILABLE.because(STARTING);
        }
        var known = parts;
        if (known == null) {
            long memory = MemoryBudget.unsharedBytes();
            var topic = new SchemaTopic(started.backend());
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
