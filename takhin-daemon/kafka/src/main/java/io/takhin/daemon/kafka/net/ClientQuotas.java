package io.takhin.daemon.kafka.net;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.security.ClientQuota;
import io.takhin.daemon.core.security.SecurityState;
import io.takhin.daemon.port.security.Caller;
import io.takhin.daemon.port.security.Quotas;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.ThrottlingQuotaExceededException;
import org.apache.kafka.common.metrics.Quota;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.ShareFetchRequest;
import org.apache.kafka.common.requests.ShareFetchResponse;
import org.apache.kafka.common.utils.internals.Sanitizer;
import org.apache.kafka.common.utils.internals.SecurityUtils;
import org.apache.kafka.network.Session;
import org.apache.kafka.server.quota.ClientQuotaEntity.ConfigEntity;
import org.apache.kafka.server.quota.ClientQuotaManager;
import org.apache.kafka.server.quota.ClientQuotaManager.ClientIdEntity;
import org.apache.kafka.server.quota.ClientQuotaManager.UserEntity;
import org.jspecify.annotations.Nullable;

/**
 * Throttles the clients of this node that exceed their quotas, at both ports, with Kafka's quota managers. While there
 * is no quota, a request costs one read of a field. Thread-safe.
 */
public final class ClientQuotas implements Quotas, AutoCloseable {

    private static final double NANOS_PER_PERCENT = 1e7;

    private final LongAdder throttledMs = new LongAdder();

    private volatile MetadataImage metadata = MetadataImage.EMPTY;

    /** Null while there is no quota. */
    private volatile @Nullable QuotaManagers managers;

    /** Null until the first quota. Guarded by {@code this}. */
    private @Nullable QuotaManagers created;

    /** Guarded by {@code this}, like {@link #closed}. */
    private List<ClientQuota> known = List.of();

    private boolean closed;

    /** Starts without quotas. */
    public ClientQuotas() {}

    /**
     * Applies the quotas of the latest metadata. Reads the metadata under the lock, so that an older image never
     * replaces a newer one.
     */
    public synchronized void update(Supplier<MetadataImage> newest) {
        var image = newest.get();
        metadata = image;
        var quotas = image.security().quotas();
        if (quotas.equals(known) || closed) {
            return;
        }
        var applying = created == null ? new QuotaManagers() : created;
        created = applying;
        for (var old : known) {
            if (quotas.stream().noneMatch(old::isForSame)) {
                applying.update(old, Map.of());
            }
        }
        for (var quota : quotas) {
            if (!known.contains(quota)) {
                applying.update(quota, quota.limits());
            }
        }
        known = quotas;
        managers = quotas.isEmpty() ? null : applying;
    }

    /** Total time for which clients were throttled, in ms. */
    public long throttledMs() {
        return throttledMs.sum();
    }

    /**
     * Called before a request is handled. Limits the size of a fetch to what its client may read within the window of
     * the quota.
     *
     * @return how long to throttle the client, in ms
     * @throws org.apache.kafka.common.errors.ThrottlingQuotaExceededException if the request changes topics, and the
     *     quota for that is used up
     */
    int begin(RequestContext context, AbstractRequest request) {
        var active = managers;
        if (active == null) {
            return 0;
        }
        var client = Client.of(context);
        if (request instanceof FetchRequest fetch) {
            int bytesMax = Math.min(fetch.maxBytes(), client.readBytesMax(active));
            fetch.data().setMaxBytes(bytesMax).setMinBytes(Math.min(fetch.minBytes(), bytesMax));
        } else if (request instanceof ShareFetchRequest fetch) {
            fetch.data().setMaxBytes(Math.min(fetch.maxBytes(), Math.max(1, client.readBytesMax(active))));
        }
        int changes = TopicMutations.count(request, metadata);
        if (changes == 0) {
            return 0;
        }
        var quota = active.mutations()
                .newQuotaFor(client.session, context.header, TopicMutations.strictSince(request.apiKey()));
        quota.record(changes);
        return quota.throttleTime();
    }

    /**
     * Called when a request has been handled.
     *
     * @param response the response, null if the client expects none
     * @param threadNs processing time of the request
     * @return how long to throttle the client, in ms
     */
    int end(
            RequestContext context,
            AbstractRequest request,
            int requestBytes,
            @Nullable AbstractResponse response,
            long threadNs) {
        var active = managers;
        if (active == null) {
            return 0;
        }
        var client = Client.of(context);
        int ms = client.record(active.requests(), threadNs / NANOS_PER_PERCENT);
        if (request instanceof ProduceRequest) {
            ms = Math.max(ms, client.record(active.appends(), requestBytes));
        } else if (response instanceof FetchResponse fetched) {
            long bytes = fetched.data().responses().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .mapToLong(FetchResponse::recordsSize)
                    .sum();
            ms = Math.max(ms, client.record(active.fetches(), (double) bytes));
        } else if (response instanceof ShareFetchResponse fetched) {
            long bytes = fetched.data().responses().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .mapToLong(ShareFetchResponse::recordsSize)
                    .sum();
            ms = Math.max(ms, client.record(active.fetches(), (double) bytes));
        }
        return ms;
    }

    @Override
    public int delayAppend(Caller caller, int bytes) {
        return delay(caller, QuotaManagers::appends, bytes);
    }

    @Override
    public int delayRead(Caller caller, int bytes) {
        return delay(caller, QuotaManagers::fetches, bytes);
    }

    @Override
    public int readBytesMax(Caller caller) {
        var active = managers;
        return active == null
                ? Integer.MAX_VALUE
                : Math.max(1, Client.of(caller).readBytesMax(active));
    }

    private int delay(Caller caller, Function<QuotaManagers, ClientQuotaManager> kind, int bytes) {
        var active = managers;
        if (active == null) {
            return 0;
        }
        int ms = Client.of(caller).record(kind.apply(active), bytes);
        throttled(ms);
        return ms;
    }

    @Override
    public void requireTopicChange(Caller caller, int partitions) {
        var active = managers;
        if (active == null || partitions == 0) {
            return;
        }
        var client = Client.of(caller);
        try {
            active.mutations().newStrictQuotaFor(client.session, client.id).record(partitions);
        } catch (ThrottlingQuotaExceededException e) {
            long seconds = 1 + TimeUnit.MILLISECONDS.toSeconds(e.throttleTimeMs());
            throw TakhinException.of(
                            ErrorCode.OVERLOADED,
                            caller.principal()
                                    + " has used up the quota controller_mutation_rate: try again in " + seconds
                                    + " s",
                            e)
                    .withHint("show the quotas with: takhin quota list");
        }
    }

    /**
     * Counts a topic that a client creates by requesting its metadata; false if the quota is used up. Nothing is
     * counted then.
     */
    public boolean admitsNewTopic(RequestContext context) {
        var active = managers;
        if (active == null) {
            return true;
        }
        var client = Client.of(context);
        try {
            active.mutations().newStrictQuotaFor(client.session, client.id).record(1);
            return true;
        } catch (ThrottlingQuotaExceededException e) {
            return false;
        }
    }

    /** Counts a time for which a client is throttled. */
    void throttled(int ms) {
        throttledMs.add(ms);
    }

    /** Counts a new connection, and returns after how many ms to close it; 0 if it is within the quota. */
    int connected(InetAddress address) {
        var active = managers;
        return active == null ? 0 : active.connections().record(address);
    }

    /** Stops the threads of Kafka's quota managers. */
    @Override
    public synchronized void close() {
        closed = true;
        managers = null;
        if (created != null) {
            created.close();
            created = null;
        }
    }

    /** A client as the quota managers know it. */
    private record Client(Session session, String id) {

        static Client of(RequestContext context) {
            var id = Optional.ofNullable(context.header.clientId()).orElse("");
            return of(new Session(context.principal, context.clientAddress), id);
        }

        static Client of(Caller caller) {
            var principal = SecurityUtils.parseKafkaPrincipal(caller.principal());
            return of(new Session(principal, caller.address()), CLIENT_ID);
        }

        /**
         * Shortens a client id that exceeds the maximum name length. No quota can name such an id, and the sensors keep
         * several copies of it.
         */
        private static Client of(Session session, String id) {
            int max = SecurityState.NAME_CHARS_MAX;
            return new Client(session, id.length() <= max ? id : id.substring(0, max) + "-" + id.hashCode());
        }

        /** The number of bytes that a client may read within the window of its quota. */
        int readBytesMax(QuotaManagers managers) {
            return (int) Math.min(Integer.MAX_VALUE, managers.fetches().maxValueInQuotaWindow(session, id));
        }

        int record(ClientQuotaManager manager, double value) {
            return manager.maybeRecordAndGetThrottleTimeMs(session, id, value, System.currentTimeMillis());
        }
    }

    /**
     * Sets a quota's limit in a manager, or removes it if null. Converts the quota's user and client id to Kafka's
     * entities.
     */
    static void update(ClientQuotaManager manager, ClientQuota quota, @Nullable Double limit) {
        manager.updateQuota(
                entity(quota.user(), ClientQuotaManager.DEFAULT_USER_ENTITY, ClientQuotas::user),
                entity(quota.clientId(), ClientQuotaManager.DEFAULT_USER_CLIENT_ID, ClientIdEntity::new),
                Optional.ofNullable(limit).map(Quota::upperBound));
    }

    private static ConfigEntity user(String name) {
        return new UserEntity(Sanitizer.sanitize(name));
    }

    private static Optional<ConfigEntity> entity(
            @Nullable String name, ConfigEntity byDefault, Function<String, ConfigEntity> named) {
        return name == null ? Optional.empty() : Optional.of(name.isEmpty() ? byDefault : named.apply(name));
    }
}
