package io.takhin.daemon.kafka.config;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.metadata.OwnConfig;
import io.takhin.daemon.kafka.api.Callers;
import io.takhin.daemon.kafka.api.KafkaErrors;
import io.takhin.daemon.kafka.api.Reply;
import io.takhin.daemon.port.ConfigChange;
import io.takhin.daemon.port.Futures;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.message.AlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterConfigsRequest;
import org.apache.kafka.common.requests.AlterConfigsResponse;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.requests.IncrementalAlterConfigsRequest;
import org.apache.kafka.common.requests.IncrementalAlterConfigsResponse;
import org.apache.kafka.common.requests.RequestContext;

/** The APIs that change configs. */
public record AlterConfigsHandlers(ConfigResources resources) {

    private static final Set<ConfigSource> SET_BY_REQUESTS = Set.of(
            ConfigSource.TOPIC_CONFIG,
            ConfigSource.GROUP_CONFIG,
            ConfigSource.DYNAMIC_BROKER_CONFIG,
            ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG);

    /**
     * AlterConfigs: sets the given configs and resets all others to their defaults. The protection of a topic changes
     * only if it is named, because tools that send their own list of configs don't know it. The same holds for the
     * defaults of logs, which Kafka would reset to the broker's file: here Kafka's built-in retention would delete
     * records.
     */
    public CompletableFuture<Reply> alter(RequestContext context, AlterConfigsRequest request) {
        var responses = request.data().resources().stream()
                .map(resource -> replace(context, resource, request.validateOnly())
                        .thenApply(error -> new AlterConfigsResponseData.AlterConfigsResourceResponse()
                                .setResourceType(resource.resourceType())
                                .setResourceName(resource.resourceName())
                                .setErrorCode(error.error().code())
                                .setErrorMessage(error.message())))
                .toList();
        return Futures.all(responses)
                .thenApply(all -> Reply.of(new AlterConfigsResponse(new AlterConfigsResponseData().setResponses(all))));
    }

    private CompletableFuture<ApiError> replace(
            RequestContext context, AlterConfigsResource resource, boolean validateOnly) {
        Map<String, String> set = new HashMap<>();
        for (var config : resource.configs()) {
            if (config.value() == null) {
                return CompletableFuture.completedFuture(
                        new ApiError(Errors.INVALID_CONFIG, "config " + config.name() + " has no value"));
            }
            set.put(config.name(), config.value());
        }
        return alter(
                context,
                resource.resourceType(),
                resource.resourceName(),
                now -> new IncrementalChange.Valid(new ConfigChange(set, others(now, set))),
                validateOnly);
    }

    private static List<String> others(List<DescribedConfig> now, Map<String, String> set) {
        return now.stream()
                .filter(config -> SET_BY_REQUESTS.contains(config.source()))
                .filter(config -> config.source() != ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG
                        || !config.name().startsWith("log."))
                .map(DescribedConfig::name)
                .filter(name -> !set.containsKey(name) && !OwnConfig.isOwn(name))
                .toList();
    }

    /** IncrementalAlterConfigs: sets and removes configs, and adds or removes elements of lists (KIP-339). */
    public CompletableFuture<Reply> alterIncrementally(RequestContext context, IncrementalAlterConfigsRequest request) {
        var responses = request.data().resources().stream()
                .map(resource -> alter(
                                context,
                                resource.resourceType(),
                                resource.resourceName(),
                                now -> IncrementalChange.of(resource.configs(), now),
                                request.data().validateOnly())
                        .thenApply(error -> new IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse()
                                .setResourceType(resource.resourceType())
                                .setResourceName(resource.resourceName())
                                .setErrorCode(error.error().code())
                                .setErrorMessage(error.message())))
                .toList();
        return Futures.all(responses)
                .thenApply(all -> Reply.of(new IncrementalAlterConfigsResponse(
                        new IncrementalAlterConfigsResponseData().setResponses(all))));
    }

    /** Changes the configs of a resource. {@code change} is called with the resource's latest configs. */
    private CompletableFuture<ApiError> alter(
            RequestContext context,
            byte type,
            String name,
            Function<List<DescribedConfig>, IncrementalChange> change,
            boolean validateOnly) {
        var configs = resources.find(type);
        if (configs.isEmpty()) {
            return CompletableFuture.completedFuture(ConfigResources.unknown(type));
        }
        return configs.get().newest(name).thenCompose(now -> switch (now) {
            case Outcome.Done<List<DescribedConfig>>(var all) ->
                switch (change.apply(all)) {
                    case IncrementalChange.Valid(var valid) ->
                        configs.get().alter(Callers.of(context), name, valid, validateOnly);
                    case IncrementalChange.Invalid(var error) -> CompletableFuture.completedFuture(error);
                };
            case Outcome.Rejected<List<DescribedConfig>> _, Outcome.Unknown<List<DescribedConfig>> _ ->
                CompletableFuture.completedFuture(KafkaErrors.of(now));
        });
    }
}
