package io.takhin.daemon.kafka.access;

import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.kafka.api.ApiHandler;
import io.takhin.daemon.port.security.AccessControl;
import io.takhin.daemon.port.security.AuditTrail;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;

/**
 * Adds the permission check and the audit log of each API to its handler. Not used for requests between nodes.
 *
 * @param access decides about permissions
 * @param audit logs changes
 * @param metadata resolves topic ids to names
 */
public record GuardedApis(AccessControl access, AuditTrail audit, Supplier<MetadataImage> metadata) {

    /** Initialized by the first request that is checked, because it loads several hundred classes. */
    private static final class Guards {

        static final Map<ApiKeys, Guard<?>> ALL = Stream.of(
                        TopicGuards.all(),
                        ConsumerGroupGuards.all(),
                        StreamsGroupGuards.all(),
                        ShareGroupGuards.all(),
                        TransactionGuards.all(),
                        ClusterGuards.all())
                .flatMap(guards -> guards.entrySet().stream())
                .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    /** Wraps the handlers with their permission checks. A request fails if its API has no permission check. */
    public List<ApiHandler<?>> guard(List<ApiHandler<?>> handlers) {
        return handlers.stream().<ApiHandler<?>>map(this::guarded).toList();
    }

    /** Wraps one handler with its permission check. */
    public <T extends AbstractRequest> ApiHandler<T> guarded(ApiHandler<T> handler) {
        return new GuardedHandler<>(handler, access, audit, metadata);
    }

    /** The permission check of an API. {@code T} is the type of its requests. */
    @SuppressWarnings("unchecked") // A guard has the request type of its API key.
    static <T extends AbstractRequest> Guard<T> guardOf(ApiKeys key) {
        var guard = (Guard<T>) Guards.ALL.get(key);
        if (guard == null) {
            throw new IllegalStateException("no permission check for " + key);
        }
        return guard;
    }
}
