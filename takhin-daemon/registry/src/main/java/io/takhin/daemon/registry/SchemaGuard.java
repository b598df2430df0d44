package io.takhin.daemon.registry;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.common.model.TopicNames;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.Rejection.Reason;
import io.takhin.daemon.core.metadata.ClusterControl;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.MirrorChange;
import io.takhin.daemon.core.metadata.SchemaValidation;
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
import io.takhin.daemon.registry.validation.AppendOrder;
import io.takhin.daemon.registry.validation.SchemaChecks;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Refuses the requests of clients that would damage {@code _schemas}, which mirrors and restores may write, and the
 * records that violate the schema validation of their topic. While the registry is off, it refuses what needs the
 * registry, and writes to a topic that the registry has not released.
 */
public final class SchemaGuard extends ForwardingBackend {

    private static final CompletableFuture<Optional<Rejection>> PASSED =
            CompletableFuture.completedFuture(Optional.empty());

    private final Backend backend;

    /** Null while the registry is off. */
    private final @Nullable SchemaChecks checks;

    private final AppendOrder order = new AppendOrder();

    SchemaGuard(Backend backend, @Nullable SchemaChecks checks) {
        super(backend);
        this.backend = backend;
        this.checks = checks;
    }

    /** Guards the backend of a node whose registry is off. */
    public static Backend withoutRegistry(Backend backend) {
        return new SchemaGuard(backend, null);
    }

    /** The warning of a node whose registry is off. */
    public static Optional<String> mismatch(MetadataImage image) {
        return image.topic(TopicNames.SCHEMAS)
                .filter(TopicState::belongsToRegistry)
                .map(_ -> "the schema registry is off on this node, but the cluster uses one: topics with schema"
                        + " validation refuse records here");
    }

    private boolean isProtected(String topic) {
        return checks != null && topic.equals(TopicNames.SCHEMAS);
    }

    private static <T> CompletableFuture<Outcome<T>> needsRegistry(String topic) {
        return CompletableFuture.completedFuture(Outcome.reject(
                Reason.POLICY_VIOLATION,
                "the schema validation of topic " + topic
                        + " needs the schema registry, which is off on this node: set schemaRegistry.listen on"
                        + " all nodes"));
    }

    private static <T> CompletableFuture<Outcome<T>> refuse(Reason reason, String rule) {
        return CompletableFuture.completedFuture(Outcome.reject(
                reason,
                "topic " + TopicNames.SCHEMAS + " belongs to the built-in schema registry, and " + rule
                        + "; to release it, turn the registry off on all nodes, and then set"
                        + " deletion.protection=false"));
    }

    @Override
    public CompletableFuture<Outcome<Appended>> append(PartitionId partition, AppendRequest request) {
        var topic = request.origin() == AppendOrigin.CLIENT
                ? backend.metadata().topic(partition.topicId()).orElse(null)
                : null;
        if (topic != null && (isProtected(topic.name()) || topic.belongsToRegistry())) {
            return refuse(Reason.INVALID_TOPIC, "can't be written by clients");
        }
        var demands = topic == null ? SchemaValidation.NONE : SchemaValidation.of(topic.configs());
        if (checks == null) {
            return topic != null && demands.isOn() && demands.refuses()
                    ? needsRegistry(topic.name())
                    : backend.append(partition, request);
        }
        var check = topic != null && demands.isOn() ? checks.check(topic, demands, request.batches()) : PASSED;
        return order.after(partition, check, () -> backend.append(partition, request));
    }

    @Override
    public CompletableFuture<Outcome<Long>> trim(PartitionId partition, long beforeOffset, ChangeOptions options) {
        return backend.metadata()
                        .topic(partition.topicId())
                        .filter(topic -> isProtected(topic.name()))
                        .isPresent()
                ? refuse(Reason.POLICY_VIOLATION, "can't be trimmed")
                : backend.trim(partition, beforeOffset, options);
    }

    @Override
    public CompletableFuture<Outcome<TopicState>> delete(String topic, @Nullable TopicId id, ChangeOptions options) {
        // A copy that a mirror or an interrupted restore has left has no schemas of this cluster.
        return isProtected(topic)
                        && backend.metadata()
                                .topic(topic)
                                .filter(known -> known.mirror() != null)
                                .isEmpty()
                ? refuse(Reason.POLICY_VIOLATION, "can't be deleted")
                : backend.delete(topic, id, options);
    }

    @Override
    public CompletableFuture<Outcome<TopicState>> createTopic(NewTopic topic, ChangeOptions options) {
        if (checks == null
                && topic.mirror() == null
                && SchemaValidation.of(topic.configs()).isOn()) {
            return needsRegistry(topic.name());
        }
        return isProtected(topic.name()) && topic.partitions() != 1
                ? refuse(Reason.POLICY_VIOLATION, "must have one partition")
                : backend.createTopic(topic, options);
    }

    @Override
    public CompletableFuture<Outcome<TopicState>> addPartitions(
            String topic, NewPartitions wanted, ChangeOptions options) {
        return isProtected(topic) && wanted.total() != 1
                ? refuse(Reason.POLICY_VIOLATION, "must have one partition")
                : backend.addPartitions(topic, wanted, options);
    }

    @Override
    public CompletableFuture<Outcome<TopicState>> alterConfigs(
            String topic, ConfigChange change, ChangeOptions options) {
        if (checks == null
                && change.mirror() == null
                && SchemaValidation.of(change.set()).isOn()) {
            return needsRegistry(topic);
        }
        if (checks == null
                && backend.metadata()
                        .topic(topic)
                        .filter(TopicState::belongsToRegistry)
                        .isPresent()) {
            return LeaderForwarding.isServedElsewhere(backend)
                    .thenCompose(served -> served
                            ? refuse(Reason.POLICY_VIOLATION, "another node still runs the registry")
                            : backend.alterConfigs(topic, change, options));
        }
        if (isProtected(topic) && change.mirror() == null) {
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
