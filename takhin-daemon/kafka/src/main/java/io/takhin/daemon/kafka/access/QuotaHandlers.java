package io.takhin.daemon.kafka.access;

import io.takhin.common.admin.security.Quota;
import io.takhin.daemon.core.security.ClientQuota;
import io.takhin.daemon.core.security.SecurityChange.AlterQuota;
import io.takhin.daemon.kafka.api.KafkaErrors;
import io.takhin.daemon.kafka.api.Reply;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.Futures;
import io.takhin.daemon.port.Metadata;
import io.takhin.daemon.port.security.QuotaAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.AlterClientQuotasRequest;
import org.apache.kafka.common.requests.AlterClientQuotasResponse;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.DescribeClientQuotasRequest;
import org.apache.kafka.common.requests.DescribeClientQuotasResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.image.ClientQuotaImage;
import org.apache.kafka.image.ClientQuotasImage;
import org.jspecify.annotations.Nullable;

/** The APIs that manage quotas (KIP-546). */
record QuotaHandlers(Metadata backend) {

    private static final Set<String> TYPES =
            Set.of(ClientQuotaEntity.USER, ClientQuotaEntity.CLIENT_ID, ClientQuotaEntity.IP);

    private record Result(ClientQuotaEntity entity, ApiError error) {}

    /** DescribeClientQuotas: lists quotas (KIP-546). */
    public CompletableFuture<Reply> describe(RequestContext context, DescribeClientQuotasRequest request) {
        var quotas = new HashMap<ClientQuotaEntity, ClientQuotaImage>();
        for (var quota : backend.metadata().security().quotas()) {
            quotas.put(entity(quota, request.data()), new ClientQuotaImage(quota.limits()));
        }
        return Reply.now(new DescribeClientQuotasResponse(new ClientQuotasImage(quotas).describe(request.data())));
    }

    private static ClientQuotaEntity entity(ClientQuota quota, DescribeClientQuotasRequestData request) {
        var entity = new HashMap<String, @Nullable String>();
        add(entity, ClientQuotaEntity.USER, quota.user());
        add(entity, ClientQuotaEntity.CLIENT_ID, quota.clientId());
        add(entity, ClientQuotaEntity.IP, addressAsRequested(quota, request));
        return new ClientQuotaEntity(entity);
    }

    /**
     * Returns the quota's address as the request spells it. An IPv6 address has many spellings, and a client looks for
     * the spelling that it has sent.
     */
    private static @Nullable String addressAsRequested(ClientQuota quota, DescribeClientQuotasRequestData request) {
        for (var component : request.components()) {
            var text = component.match();
            if (component.entityType().equals(ClientQuotaEntity.IP)
                    && text != null
                    && QuotaAddress.names(text, quota)) {
                return text;
            }
        }
        return quota.shortAddress();
    }

    private static void add(Map<String, @Nullable String> entity, String type, @Nullable String name) {
        if (name != null) {
            entity.put(type, name.equals(ClientQuota.OTHERS) ? null : name);
        }
    }

    /** AlterClientQuotas: sets and removes quotas. Entities are changed independently (KIP-546). */
    public CompletableFuture<Reply> alter(RequestContext context, AlterClientQuotasRequest request) {
        var seen = new HashSet<ClientQuotaEntity>();
        var results = new ArrayList<CompletableFuture<Result>>();
        for (var alteration : request.entries()) {
            results.add(
                    seen.add(alteration.entity())
                            ? alterOne(alteration, request.validateOnly())
                            : refused(alteration.entity(), "an entity can be altered only once in a request"));
        }
        return Futures.all(results).thenApply(all -> {
            var byEntity = new LinkedHashMap<ClientQuotaEntity, ApiError>();
            all.forEach(result ->
                    byEntity.merge(result.entity, result.error, (first, second) -> first.isFailure() ? first : second));
            return Reply.of(AlterClientQuotasResponse.fromQuotaEntities(byEntity, 0));
        });
    }

    private CompletableFuture<Result> alterOne(ClientQuotaAlteration alteration, boolean dryRun) {
        try {
            var options = new ChangeOptions(dryRun, ChangeOptions.DEFAULT.timeout());
            return backend.changeSecurity(change(alteration), options)
                    .thenApply(outcome -> new Result(alteration.entity(), KafkaErrors.of(outcome)));
        } catch (InvalidRequestException e) {
            return refused(alteration.entity(), e.getMessage());
        }
    }

    private static CompletableFuture<Result> refused(ClientQuotaEntity entity, @Nullable String message) {
        return CompletableFuture.completedFuture(
                new Result(entity, ApiError.fromThrowable(new InvalidRequestException(message))));
    }

    /** The change that a client requests; throws InvalidRequestException if it is invalid. */
    static AlterQuota change(ClientQuotaAlteration alteration) {
        var entity = alteration.entity().entries();
        for (var type : entity.keySet()) {
            if (!TYPES.contains(type)) {
                throw new InvalidRequestException("Unhandled client quota entity type: " + type);
            }
        }
        var set = new HashMap<String, Double>();
        var remove = new ArrayList<String>();
        var names = new HashSet<String>();
        for (var operation : alteration.ops()) {
            if (!names.add(operation.key())) {
                throw new InvalidRequestException("Duplicate quota key " + operation.key());
            }
            if (operation.value() == null) {
                remove.add(operation.key());
            } else {
                set.put(operation.key(), operation.value());
            }
        }
        if (!set.isEmpty() && entity.values().stream().anyMatch(Quota.OTHERS::equals)) {
            // Commands would show and export a quota named * as the default quota, and applying that export would limit
            // all clients.
            throw new InvalidRequestException("* can't be a name; for a default quota, use the default entity");
        }
        return new AlterQuota(
                name(entity, ClientQuotaEntity.USER),
                name(entity, ClientQuotaEntity.CLIENT_ID),
                address(name(entity, ClientQuotaEntity.IP)),
                set,
                remove);
    }

    /**
     * Returns the entity's name of one type; null if the entity lacks the type. In Kafka's protocol, a null name means
     * the default.
     */
    private static @Nullable String name(Map<String, String> entity, String type) {
        if (!entity.containsKey(type)) {
            return null;
        }
        var name = entity.get(type);
        if (name != null && name.isEmpty()) {
            throw new InvalidRequestException("Empty " + type + " not supported");
        }
        return name == null ? ClientQuota.OTHERS : name;
    }

    private static @Nullable String address(@Nullable String text) {
        try {
            return text == null ? null : QuotaAddress.of(text);
        } catch (IllegalArgumentException e) {
            throw new InvalidRequestException(text + " is not a valid IP address", e);
        }
    }
}
