package io.takhin.daemon.admin.unary;

import io.takhin.common.admin.topic.TopicDefinitions;
import io.takhin.common.admin.topic.TopicDescribe;
import io.takhin.common.admin.topic.TopicDescription;
import io.takhin.common.admin.topic.TopicList;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicNames;
import io.takhin.daemon.admin.ByDataGroup;
import io.takhin.daemon.admin.Call;
import io.takhin.daemon.admin.TopicSummaries;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.metadata.MirrorLink;
import io.takhin.daemon.core.metadata.PartitionMoves;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.port.Partitions;
import io.takhin.daemon.port.log.OfflineReplica;
import io.takhin.daemon.port.log.PartitionReplicas;
import io.takhin.daemon.port.log.PartitionStatus;
import io.takhin.daemon.port.log.TopicConfigRules;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Methods topic.list, topic.describe and topic.definitions.
 *
 * @param rules supply the effective configs
 */
public record TopicHandlers(Partitions backend, TopicConfigRules rules) {

    private static final PartitionReplicas UNKNOWN_REPLICAS =
            new PartitionReplicas(OptionalInt.empty(), -1, List.of(), List.of());

    public TopicList.Reply list(TopicList.Request request, Call call) {
        var image = call.read(backend.refresh(call.left()));
        var elsewhere = backend.sizesElsewhere().join();
        var replicas = new ByDataGroup<>(backend, backend::replicas);
        var moves = new PartitionMoves(image);
        var unreachable = backend.cluster().unreachable();
        return new TopicList.Reply(image.topicsByName().stream()
                .filter(topic -> request.internal() || !TopicNames.isInternal(topic.name()))
                .map(topic -> {
                    var summary = TopicSummaries.summary(backend, topic, elsewhere);
                    var lowest =
                            moves.factorBelow(topic, Math.max(topic.replicationFactor(), summary.replicationFactor()));
                    return summary.withReplicas(
                            underReplicated(topic, replicas.of(topic)),
                            lowest.orElse(null),
                            offline(topic, replicas.of(topic), unreachable));
                })
                .toList());
    }

    /** A replica names its last leader until the next election, so that leader may be unreachable. */
    private static int offline(
            TopicState topic, IntFunction<Outcome<PartitionReplicas>> found, Set<Integer> unreachable) {
        IntPredicate served = number -> found.apply(number) instanceof Outcome.Done<PartitionReplicas>(var all)
                && all.leader().isPresent()
                && !unreachable.contains(all.leader().getAsInt())
                && !all.offline().contains(all.leader().getAsInt());
        return (int) IntStream.range(0, topic.partitionCount())
                .filter(served.negate())
                .count();
    }

    private int underReplicated(TopicState topic, IntFunction<Outcome<PartitionReplicas>> found) {
        return (int) IntStream.range(0, topic.partitionCount())
                .filter(number -> found.apply(number) instanceof Outcome.Done<PartitionReplicas>(var all)
                        && !all.inSync().equals(all.replicas())
                        && lacksReplicas(reported(topic, number, all)))
                .count();
    }

    private static boolean lacksReplicas(PartitionReplicas replicas) {
        return replicas.inSync().size() < replicas.replicas().size();
    }

    private PartitionReplicas replicas(TopicState topic, int number) {
        return backend.replicas(topic.partition(number)) instanceof Outcome.Done<PartitionReplicas>(var found)
                ? reported(topic, number, found)
                : UNKNOWN_REPLICAS;
    }

    private PartitionReplicas reported(TopicState topic, int number, PartitionReplicas all) {
        var placement = backend.metadata().control().placed(topic.groups().get(number));
        return all.reported(topic, number, placement.orElse(null));
    }

    public TopicDescription describe(TopicDescribe.Request request, Call call) {
        var topic = call.read(backend.topic(TopicSummaries.requireName(request.name()), call.left()));
        var offline = backend.offlineReplicas().stream()
                .collect(Collectors.toMap(OfflineReplica::partition, OfflineReplica::reason));
        // The leaders of partitions without a replica on this node are queried concurrently.
        var asked = topic.partitions().map(backend::fetchStatus).toList();
        var statuses = asked.stream().map(call::outcome).toList();
        var moves = new PartitionMoves(backend.metadata());
        var link = topic.mirror();
        boolean restoring = MirrorLink.RESTORE.equals(link);
        return new TopicDescription(
                topic.name(),
                topic.id().toString(),
                topic.replicationFactor(),
                topic.createdAtMs(),
                IntStream.range(0, topic.partitionCount())
                        .mapToObj(number -> partition(moves, topic, number, statuses, offline))
                        .toList(),
                rules.effective(topic.configs()),
                link == null || restoring ? null : link.mirror(),
                restoring ? true : null);
    }

    /**
     * The metadata has the replicas of every partition. Offsets and size are known only once this node has opened the
     * log.
     */
    private TopicDescription.Partition partition(
            PartitionMoves moves,
            TopicState topic,
            int number,
            List<Outcome<PartitionStatus>> statuses,
            Map<PartitionId, String> offline) {
        var id = topic.partition(number);
        var replicas = replicas(topic, number);
        var status = statuses.get(number) instanceof Outcome.Done<PartitionStatus>(var found)
                ? found
                : PartitionStatus.UNKNOWN;
        return new TopicDescription.Partition(
                number,
                topic.groups().get(number),
                replicas.leader().isPresent()
                        ? Integer.toString(replicas.leader().getAsInt())
                        : null,
                replicas.leaderEpoch(),
                ids(replicas.replicas()),
                ids(replicas.inSync()),
                status.startOffset(),
                status.highWatermark(),
                status.lastStableOffset(),
                status.sizeBytes(),
                ids(topic.assigned().of(number)),
                offline.get(id),
                moves.destination(id, replicas.replicas())
                        .map(TopicHandlers::ids)
                        .orElse(null));
    }

    private static List<String> ids(List<Integer> nodes) {
        return nodes.stream().map(String::valueOf).toList();
    }

    public TopicDefinitions.Reply definitions(TopicDefinitions.Request request, Call call) {
        if (request.names().size() > TopicDefinitions.TOPICS_MAX) {
            throw TakhinException.of(
                    ErrorCode.USAGE,
                    "specify at most " + TopicDefinitions.TOPICS_MAX + " topics, not "
                            + request.names().size());
        }
        var image = call.read(backend.refresh(call.left()));
        return new TopicDefinitions.Reply(request.names().stream()
                .flatMap(name -> image.topic(name).stream())
                .map(TopicState::definition)
                .toList());
    }
}
