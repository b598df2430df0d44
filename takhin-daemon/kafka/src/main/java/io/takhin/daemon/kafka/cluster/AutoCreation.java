package io.takhin.daemon.kafka.cluster;

import io.takhin.common.net.LoggedAddresses;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.kafka.api.KafkaErrors;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.Metadata;
import io.takhin.daemon.port.NewTopic;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.RequestContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates missing topics with default settings when clients request their metadata.
 *
 * @param enabled whether missing topics are created
 * @param quota counts a new topic for the client that sent a request; false if its quota is used up
 * @param logged limits the log lines about topics that are not created
 */
public record AutoCreation(Metadata backend, boolean enabled, Predicate<RequestContext> quota, LoggedAddresses logged) {

    private static final Logger LOG = LoggerFactory.getLogger(AutoCreation.class);

    private static final ChangeOptions OPTIONS = new ChangeOptions(false, Duration.ofSeconds(5));

    /**
     * Creates a topic. Clients retry after LEADER_NOT_AVAILABLE.
     *
     * @return the error code for the client, which has to retry in any case
     */
    CompletableFuture<Errors> create(RequestContext context, String name) {
        if (!enabled) {
            // Log the reason: the client only sees a timeout, and Kafka would have created the topic by default.
            var address = context.clientAddress().getHostAddress();
            if (!Topic.isInternal(name) && logged.isDue(address)) {
                LOG.atInfo()
                        .addKeyValue("topic", name)
                        .addKeyValue("client", address)
                        .log("Did not create a topic for a client, because topics.autoCreate is off");
            }
            return CompletableFuture.completedFuture(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        }
        // The coordinator creates internal topics with the required configs and number of partitions.
        if (Topic.isInternal(name) || !quota.test(context)) {
            return CompletableFuture.completedFuture(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        }
        return backend.createTopic(new NewTopic(name, NewTopic.DEFAULT, NewTopic.DEFAULT, Map.of()), OPTIONS)
                .thenApply(AutoCreation::error);
    }

    private static Errors error(Outcome<TopicState> outcome) {
        return switch (outcome) {
            case Outcome.Done<TopicState> _, Outcome.Unknown<TopicState> _ -> Errors.LEADER_NOT_AVAILABLE;
            case Outcome.Rejected<TopicState>(var rejection) ->
                rejection.reason() == Rejection.Reason.TOPIC_EXISTS
                        ? Errors.LEADER_NOT_AVAILABLE
                        : KafkaErrors.of(rejection.reason());
        };
    }
}
