package io.takhin.daemon.registry;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.common.model.TopicNames;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection.Reason;
import io.takhin.daemon.core.metadata.ClusterControl;
import io.takhin.daemon.core.metadata.MirrorChange;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.AppendOrigin;
import io.takhin.daemon.core.replica.Appended;
import io.takhin.daemon.port.Backend;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.ConfigChange;
import io.takhin.daemon.port.ForwardingBackend;
import io.takhin.daemon.port.NewPartitions;
import io.takhin.daemon.port.NewTopic;
import io.takhin.daemon.port.log.AppendRequest;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Refuses the requests of clients that would damage {@code _schemas}. Mirrors and restores may write it. */
final class ProtectedSchemas extends ForwardingBackend {

    private final Backend backend;

    ProtectedSchemas(Backend backend) {
        super(backend);
        this.backend = backend;
    }

    private boolean isProtected(PartitionId partition) {
        return backend.metadata()
                .topic(TopicNames.SCHEMAS)
                .filter(topic -> topic.id().equals(partition.topicId()))
                .isPresent();
    }

    private static <T> CompletableFuture<Outcome<T>> refuse(Reason reason, String rule) {
        return CompletableFuture.completedFuture(Outcome.reject(
                reason,
                "topic " + TopicNames.SCHEMAS + " belongs to the built-in schema registry, and " + rule
                        + "; to release it, set schemaRegistry.listen to off"));
    }

    @Override
    public CompletableFuture<Outcome<Appended>> append(PartitionId partition, AppendRequest request) {
        return request.origin() == AppendOrigin.CLIENT && isProtected(partition)
                ? refuse(Reason.INVALID_TOPIC, "can't be written by clients")
                : backend.append(partition, request);
    }

    @Override
    public CompletableFuture<Outcome<Long>> trim(PartitionId partition, long beforeOffset, ChangeOptions options) {
        return isProtected(partition)
                ? refuse(Reason.POLICY_VIOLATION, "can't be trimmed")
                : backend.trim(partition, beforeOffset, options);
    }

    @Override
    public CompletableFuture<Outcome<TopicState>> delete(String topic, @Nullable TopicId id, ChangeOptions options) {
        // A copy that a mirror or an interrupted restore has left has no schemas of this cluster.
        return topic.equals(TopicNames.SCHEMAS)
                        && backend.metadata()
                                .topic(topic)
                                .filter(known -> known.mirror() != null)
                                .isEmpty()
                ? refuse(Reason.POLICY_VIOLATION, "can't be deleted")
                : backend.delete(topic, id, options);
    }

    @Override
    public CompletableFuture<Outcome<TopicState>> createTopic(NewTopic topic, ChangeOptions options) {
        return topic.name().equals(TopicNames.SCHEMAS) && topic.partitions() != 1
                ? refuse(Reason.POLICY_VIOLATION, "must have one partition")
                : backend.createTopic(topic, options);
    }

    @Override
    public CompletableFuture<Outcome<TopicState>> addPartitions(
            String topic, NewPartitions wanted, ChangeOptions options) {
        return topic.equals(TopicNames.SCHEMAS) && wanted.total() != 1
                ? refuse(Reason.POLICY_VIOLATION, "must have one partition")
                : backend.addPartitions(topic, wanted, options);
    }

    @Override
    public CompletableFuture<Outcome<TopicState>> alterConfigs(
            String topic, ConfigChange change, ChangeOptions options) {
        if (topic.equals(TopicNames.SCHEMAS) && change.mirror() == null) {
            for (var required : SchemaTopic.CONFIGS.entrySet()) {
                var value = required.getValue();
                if (change.remove().contains(required.getKey())
                        || !change.set().getOrDefault(required.getKey(), value).equals(value)) {
                    return refuse(Reason.POLICY_VIOLATION, "needs " + required);
                }
            }
        }
        return backend.alterConfigs(topic, change, options);
    }

    @Override
    public CompletableFuture<Outcome<ClusterControl>> alterNodeConfigs(
            String node, ConfigChange change, ChangeOptions options) {
        return backend.alterNodeConfigs(node, change, options);
    }

    @Override
    public CompletableFuture<Outcome<Boolean>> changeMirror(MirrorChange change, ChangeOptions options) {
        return backend.changeMirror(change, options);
    }
}
