package io.takhin.daemon.kafka.config;

import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.kafka.api.ApiHandler;
import io.takhin.daemon.kafka.api.Reply;
import io.takhin.daemon.port.ClusterState;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ListConfigResourcesResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListConfigResourcesRequest;
import org.apache.kafka.common.requests.ListConfigResourcesResponse;
import org.apache.kafka.common.requests.RequestContext;

/**
 * ListConfigResources: topics, nodes, and consumer groups with configs of their own. There are no resources of other
 * types. Version 0 lists only client metrics, so it is always empty.
 */
public record ListConfigResourcesHandler(ClusterState backend) implements ApiHandler<ListConfigResourcesRequest> {

    /** Estimated memory for a topic in a response. */
    private static final long TOPIC_BYTES = 100;

    @Override
    public ApiKeys key() {
        return ApiKeys.LIST_CONFIG_RESOURCES;
    }

    @Override
    public long responseBytes(ListConfigResourcesRequest request) {
        return TOPIC_BYTES * backend.metadata().topics().size();
    }

    @Override
    public CompletableFuture<Reply> handle(RequestContext context, ListConfigResourcesRequest request) {
        var supported = request.supportedResourceTypes();
        var types = request.data().resourceTypes().isEmpty()
                ? List.copyOf(supported)
                : request.data().resourceTypes().stream().distinct().toList();
        if (!supported.containsAll(types)) {
            return Reply.now(request.getErrorResponse(0, Errors.UNSUPPORTED_VERSION.exception()));
        }
        var resources = types.stream()
                .flatMap(type -> names(ConfigResource.Type.forId(type))
                        .map(name -> new ListConfigResourcesResponseData.ConfigResource()
                                .setResourceType(type)
                                .setResourceName(name)))
                .toList();
        return Reply.now(
                new ListConfigResourcesResponse(new ListConfigResourcesResponseData().setConfigResources(resources)));
    }

    private Stream<String> names(ConfigResource.Type type) {
        return switch (type) {
            case TOPIC -> backend.metadata().topics().stream().map(TopicState::name);
            case BROKER -> backend.cluster().nodes().stream().map(node -> String.valueOf(node.id()));
            case GROUP -> backend.metadata().control().configsOfGroups().keySet().stream();
            case BROKER_LOGGER, CLIENT_METRICS, UNKNOWN -> Stream.empty();
        };
    }
}
