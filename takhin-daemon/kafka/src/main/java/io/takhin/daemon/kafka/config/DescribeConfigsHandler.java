package io.takhin.daemon.kafka.config;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.kafka.api.ApiHandler;
import io.takhin.daemon.kafka.api.KafkaErrors;
import io.takhin.daemon.kafka.api.Reply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.apache.kafka.common.requests.RequestContext;

/** DescribeConfigs: returns all configs of resources, or those with the given names. */
public record DescribeConfigsHandler(ConfigResources resources) implements ApiHandler<DescribeConfigsRequest> {

    /** Estimated memory for the configs of a resource in a response: without and with documentation. */
    private static final long RESOURCE_BYTES = 4 << 10;

    private static final long DOCUMENTED_BYTES = 16 << 10;

    @Override
    public ApiKeys key() {
        return ApiKeys.DESCRIBE_CONFIGS;
    }

    @Override
    public long responseBytes(DescribeConfigsRequest request) {
        var data = request.data();
        return data.resources().size() * (data.includeDocumentation() ? DOCUMENTED_BYTES : RESOURCE_BYTES);
    }

    @Override
    public CompletableFuture<Reply> handle(RequestContext context, DescribeConfigsRequest request) {
        var description = new Description(request.data());
        var results = new ArrayList<DescribeConfigsResult>();
        request.data().resources().forEach(resource -> results.add(description.of(resource)));
        return Reply.now(new DescribeConfigsResponse(new DescribeConfigsResponseData().setResults(results)));
    }

    /** Describes the resources of one request. Equal configs are the same objects in the response. */
    private final class Description {

        private final DescribeConfigsRequestData data;
        private final Map<Byte, Function<String, Outcome<List<DescribedConfig>>>> byType = new HashMap<>();
        private final IdentityHashMap<List<DescribedConfig>, List<DescribeConfigsResourceResult>> views =
                new IdentityHashMap<>();

        private Description(DescribeConfigsRequestData data) {
            this.data = data;
        }

        private DescribeConfigsResult of(DescribeConfigsResource requested) {
            var configs = resources.find(requested.resourceType());
            if (configs.isEmpty()) {
                return result(requested, ConfigResources.unknown(requested.resourceType()));
            }
            var outcome = byType.computeIfAbsent(
                            requested.resourceType(), _ -> configs.get().describeMany())
                    .apply(requested.resourceName());
            return switch (outcome) {
                case Outcome.Done<List<DescribedConfig>>(var all) ->
                    result(requested, ApiError.NONE).setConfigs(views(requested, all));
                case Outcome.Rejected<List<DescribedConfig>> _, Outcome.Unknown<List<DescribedConfig>> _ ->
                    result(requested, KafkaErrors.of(outcome));
            };
        }

        private List<DescribeConfigsResourceResult> views(
                DescribeConfigsResource requested, List<DescribedConfig> all) {
            var complete = views.computeIfAbsent(
                    all, _ -> all.stream().map(each -> view(data, each)).toList());
            return requested.configurationKeys() == null
                    ? complete
                    : complete.stream()
                            .filter(each -> requested.configurationKeys().contains(each.name()))
                            .toList();
        }
    }

    private static DescribeConfigsResult result(DescribeConfigsResource requested, ApiError error) {
        return new DescribeConfigsResult()
                .setResourceType(requested.resourceType())
                .setResourceName(requested.resourceName())
                .setErrorCode(error.error().code())
                .setErrorMessage(error.message());
    }

    private static DescribeConfigsResourceResult view(DescribeConfigsRequestData data, DescribedConfig config) {
        return new DescribeConfigsResourceResult()
                .setName(config.name())
                .setValue(config.value())
                .setReadOnly(config.readOnly())
                .setConfigSource(config.source().id())
                .setConfigType(config.type().id())
                .setDocumentation(data.includeDocumentation() ? config.documentation() : null)
                .setSynonyms(
                        data.includeSynonyms()
                                ? config.synonyms().stream()
                                        .map(synonym -> new DescribeConfigsSynonym()
                                                .setName(synonym.name())
                                                .setValue(synonym.value())
                                                .setSource(synonym.source().id()))
                                        .toList()
                                : List.of());
    }
}
