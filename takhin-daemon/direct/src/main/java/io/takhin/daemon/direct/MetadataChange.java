package io.takhin.daemon.direct;

import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection.Reason;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.port.ConfigChange;
import io.takhin.daemon.port.NewPartitions;
import io.takhin.daemon.port.NewTopic;
import io.takhin.daemon.port.PartitionCapacity;
import io.takhin.daemon.port.log.TopicConfigRules;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * A requested change of the metadata. It is converted to a command based on an image: names are resolved to ids, and
 * configs and the replication factor are validated.
 *
 * @param command the command, or a rejection
 * @param result the result, given the images before and after the command
 * @param grows whether the change needs disk space or capacity for partitions
 * @param <T> the result for the client
 */
record MetadataChange<T>(
        BiFunction<MetadataImage, TopicConfigRules, Outcome<MetadataCommand>> command,
        BiFunction<MetadataImage, MetadataImage, T> result,
        boolean grows) {

    /** Creates a topic. The id and the time are already determined. */
    static MetadataChange<TopicState> create(NewTopic topic, int defaultPartitions, TopicId id, long nowMs) {
        int replicas = topic.replicationFactor() == NewTopic.DEFAULT ? 1 : topic.replicationFactor();
        int partitions = topic.partitions() == NewTopic.DEFAULT ? defaultPartitions : topic.partitions();
        var command = new MetadataCommand.CreateTopic(
                id, topic.name(), partitions, replicas, topic.configs(), nowMs, topic.assignment());
        return new MetadataChange<>(
                (_, rules) -> replicas > 1
                        ? Outcome.reject(
                                Reason.INVALID_REPLICATION_FACTOR,
                                "a standalone node supports only 1 replica, not " + replicas)
                        : checked(rules, topic.configs(), command),
                (_, after) -> after.topic(id).orElseThrow(),
                !PartitionCapacity.isReserved(topic.name(), partitions));
    }

    static MetadataChange<TopicState> addPartitions(String topic, NewPartitions wanted) {
        return new MetadataChange<>(
                (image, _) -> image.existing(topic)
                        .map(found ->
                                new MetadataCommand.AddPartitions(found.id(), wanted.total(), wanted.assignment())),
                (_, after) -> after.topic(topic).orElseThrow(),
                true);
    }

    static MetadataChange<TopicState> alterConfigs(String topic, ConfigChange change) {
        return new MetadataChange<>(
                (image, rules) -> image.existing(topic).flatMap(found -> {
                    var configs = new TreeMap<>(found.configs());
                    configs.putAll(change.set());
                    change.remove().forEach(configs::remove);
                    return checked(
                            rules,
                            configs,
                            new MetadataCommand.AlterConfigs(found.id(), change.set(), change.remove()));
                }),
                (_, after) -> after.topic(topic).orElseThrow(),
                false);
    }

    static MetadataChange<TopicState> delete(String topic, @Nullable TopicId id) {
        return new MetadataChange<>(
                (image, _) -> image.existing(topic, id).map(found -> new MetadataCommand.DeleteTopic(found.id())),
                (before, _) -> before.topic(topic).orElseThrow(),
                false);
    }

    /** Executes a command that does not depend on the image. */
    static <T> MetadataChange<T> of(MetadataCommand command, BiFunction<MetadataImage, MetadataImage, T> result) {
        return new MetadataChange<>((_, _) -> Outcome.done(command), result, false);
    }

    private static Outcome<MetadataCommand> checked(
            TopicConfigRules rules, Map<String, String> configs, MetadataCommand command) {
        Optional<String> problem = rules.problem(configs);
        return problem.isPresent() ? Outcome.reject(Reason.INVALID_CONFIG, problem.get()) : Outcome.done(command);
    }
}
