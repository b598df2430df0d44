package io.takhin.daemon.core.metadata;

import static io.takhin.daemon.core.Rejection.Reason.ALREADY_FORMATTED;
import static io.takhin.daemon.core.Rejection.Reason.INVALID_ASSIGNMENT;
import static io.takhin.daemon.core.Rejection.Reason.INVALID_CONFIG;
import static io.takhin.daemon.core.Rejection.Reason.INVALID_PARTITIONS;
import static io.takhin.daemon.core.Rejection.Reason.INVALID_REPLICATION_FACTOR;
import static io.takhin.daemon.core.Rejection.Reason.INVALID_REQUEST;
import static io.takhin.daemon.core.Rejection.Reason.INVALID_TOPIC;
import static io.takhin.daemon.core.Rejection.Reason.NOT_READY;
import static io.takhin.daemon.core.Rejection.Reason.TOPIC_EXISTS;

import io.takhin.common.config.Limit;
import io.takhin.common.error.UnsupportedLevelException;
import io.takhin.common.model.TopicNames;
import io.takhin.daemon.core.FeatureLevel;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.metadata.MetadataCommand.AbandonChange;
import io.takhin.daemon.core.metadata.MetadataCommand.AddPartitions;
import io.takhin.daemon.core.metadata.MetadataCommand.AdvanceChange;
import io.takhin.daemon.core.metadata.MetadataCommand.AllocateProducerIds;
import io.takhin.daemon.core.metadata.MetadataCommand.AlterConfigs;
import io.takhin.daemon.core.metadata.MetadataCommand.AlterNodeConfigs;
import io.takhin.daemon.core.metadata.MetadataCommand.ChangeSecurity;
import io.takhin.daemon.core.metadata.MetadataCommand.CreateTopic;
import io.takhin.daemon.core.metadata.MetadataCommand.DeleteTopic;
import io.takhin.daemon.core.metadata.MetadataCommand.DrainNode;
import io.takhin.daemon.core.metadata.MetadataCommand.EndHandoverStep;
import io.takhin.daemon.core.metadata.MetadataCommand.FormatCluster;
import io.takhin.daemon.core.metadata.MetadataCommand.HoldLeaders;
import io.takhin.daemon.core.metadata.MetadataCommand.PlaceGroups;
import io.takhin.daemon.core.metadata.MetadataCommand.RaiseFeatureLevel;
import io.takhin.daemon.core.metadata.MetadataCommand.RollBackChange;
import io.takhin.daemon.core.metadata.MetadataCommand.StartChange;
import io.takhin.daemon.core.metadata.MetadataCommand.StartHandoverStep;
import io.takhin.daemon.core.metadata.MetadataEvent.ClusterFormatted;
import io.takhin.daemon.core.metadata.MetadataEvent.ConfigsReplaced;
import io.takhin.daemon.core.metadata.MetadataEvent.FeatureLevelRaised;
import io.takhin.daemon.core.metadata.MetadataEvent.PartitionsAdded;
import io.takhin.daemon.core.metadata.MetadataEvent.ProducerIdsAllocated;
import io.takhin.daemon.core.metadata.MetadataEvent.SecurityReplaced;
import io.takhin.daemon.core.metadata.MetadataEvent.TopicCreated;
import io.takhin.daemon.core.security.SecurityMachine;
import io.takhin.daemon.core.security.SecurityState;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Decides every metadata change, in a cluster and on a standalone node. Pure: the same image and command give the same
 * decision on every replica and in every replay. Config values are validated before the proposal, by code that knows
 * the rules of the storage.
 */
public final class MetadataMachine {

    /** Maximum number of partitions of a topic, which limits the cost of a command. */
    @Limit(of = "Partitions of a topic", value = "refused with INVALID_PARTITIONS")
    public static final int PARTITIONS_MAX = 100_000;

    /** Maximum number of producer ids in a block. */
    @Limit(of = "Producer ids in one request", value = "refused as invalid")
    public static final int PRODUCER_IDS_MAX = 1_000_000;

    /**
     * The number of producer ids that a recovery or a restore skips. Lost entries may have allocated them to producers
     * that still run, whose batches would count as duplicates of a new producer with the same id.
     */
    public static final int PRODUCER_IDS_SKIPPED = 100 * PRODUCER_IDS_MAX;

    /** Maximum total length of a topic's configs, names and values, which limits the size of entries in stores. */
    @Limit(of = "Names and values of the configs of a topic together", value = "refused with INVALID_CONFIG")
    public static final int CONFIG_BYTES_MAX = 48 << 10;

    private static final String CLEANUP_POLICY = "cleanup.policy";

    private MetadataMachine() {}

    /**
     * Decides a command against an image. Does not change the image.
     *
     * @throws UnsupportedLevelException if the command raises the level above what this release supports
     */
    public static Decision decide(MetadataImage image, MetadataCommand command) {
        var tooNew = FeatureLevel.refusal(image.featureLevel(), command);
        if (tooNew.isPresent()) {
            return Decision.reject(INVALID_REQUEST, tooNew.get());
        }
        return switch (command) {
            case RaiseFeatureLevel(var level, var release) -> raise(image, FeatureLevel.supported(level, release));
            case FormatCluster format -> format(image, format);
            case CreateTopic create -> create(image, create);
            case DeleteTopic(var id) ->
                TopicDecisions.ofTopic(
                        image,
                        id,
                        topic -> topic.deletionRefusal()
                                .<Decision>map(Decision.Rejected::new)
                                .orElseGet(() -> ReassignmentMachine.delete(image, id)));
            case AddPartitions add ->
                TopicDecisions.ofStableTopic(image, add.id(), topic -> addPartitions(image, topic, add));
            case AlterConfigs alter ->
                TopicDecisions.ofStableTopic(image, alter.id(), topic -> alterConfigs(topic, alter));
            case AlterNodeConfigs alter -> ControlMachine.alterConfigs(image.control(), alter);
            case MetadataCommand.AlterConsumerGroupConfigs alter ->
                ControlMachine.alterConsumerGroupConfigs(image.control(), alter);
            case AllocateProducerIds(var count) -> allocate(image, count);
            case StartChange start -> ControlMachine.start(image.control(), start);
            case AdvanceChange advance -> ControlMachine.advance(image.control(), advance);
            case RollBackChange(var id) -> ControlMachine.rollBack(image.control(), id);
            case AbandonChange abandon -> ControlMachine.abandon(image.control(), abandon.id());
            case DrainNode drain -> ControlMachine.drain(image.control(), drain);
            case ChangeSecurity change -> changeSecurity(image, change);
            case StartHandoverStep(var step) -> PlacementMachine.start(image, step);
            case EndHandoverStep(var step) -> PlacementMachine.end(image, step);
            case MetadataCommand.ReplaceGroup replace -> PlacementMachine.replace(image, replace);
            case MetadataCommand.RequestMoves(var moves) -> ReassignmentMachine.request(image, moves);
            case MetadataCommand.SetReplicationFactor set ->
                TopicDecisions.ofTopic(
                        image, set.id(), topic -> ReassignmentMachine.setReplicationFactor(image, topic, set));
            case MetadataCommand.StartRequestedMove start -> ReassignmentMachine.start(image, start);
            case MetadataCommand.MergeGroups(var child) -> PlacementMachine.merge(image, child);
            case MetadataCommand.RetireGroup(var group) -> PlacementMachine.retire(image, group);
            case MetadataCommand.Balance balance -> PlacementMachine.balance(image, balance);
            case PlaceGroups(var placements) -> PlacementMachine.place(image, placements);
            case MetadataCommand.ChangeMirror(var change) -> MirrorMachine.decide(image, change);
            case HoldLeaders(var untilMs) -> ControlMachine.hold(image.control(), untilMs);
            case MetadataCommand.PauseDeletions _ ->
                ControlMachine.changeRecovery(image.control(), RecoveryState::pausingDeletions);
            case MetadataCommand.BeginRecoveryEpoch(var number) ->
                ControlMachine.changeRecovery(image.control(), recovery -> recovery.inEpoch(number));
            case MetadataCommand.AcknowledgeRecovery _ ->
                ControlMachine.changeRecovery(image.control(), RecoveryState::acknowledged);
            case MetadataCommand.ChangeWebhook(var change) -> ControlMachine.changeWebhook(image.control(), change);
            case MetadataCommand.RegisterBackupWriter register -> ControlMachine.register(image.control(), register);
        };
    }

    /** Raises the feature level; it never decreases. */
    private static Decision raise(MetadataImage image, int level) {
        return level <= image.featureLevel() ? Decision.accept() : Decision.accept(new FeatureLevelRaised(level));
    }

    private static Decision format(MetadataImage image, FormatCluster format) {
        if (image.dataGroups() > 0) {
            return image.clusterId().equals(format.clusterId())
                    ? new Decision.Accepted(PlacementMachine.first(image, format.voters()))
                    : Decision.reject(
                            ALREADY_FORMATTED,
                            "this is cluster " + image.clusterId() + " and can't become " + format.clusterId());
        }
        if (format.dataGroups() < 1
                || format.dataGroups() > PlacementMachine.GROUPS_MAX
                || format.clusterId().isEmpty()) {
            return Decision.reject(
                    INVALID_REQUEST, "a cluster needs an id and 1 to " + PlacementMachine.GROUPS_MAX + " data groups");
        }
        var events =
                new ArrayList<MetadataEvent>(List.of(new ClusterFormatted(format.clusterId(), format.dataGroups())));
        if (!format.configs().isEmpty()) {
            events.add(new MetadataEvent.ControlReplaced(
                    image.control().withConfigs(ClusterControl.ALL_NODES, format.configs(), List.of())));
        }
        events.addAll(PlacementMachine.first(image.with(events), format.voters()));
        return new Decision.Accepted(events);
    }

    private static Decision create(MetadataImage image, CreateTopic create) {
        if (image.dataGroups() == 0) {
            return Decision.reject(NOT_READY, "the cluster has no id yet");
        }
        var problem = TopicNames.problem(create.name());
        if (problem.isPresent()) {
            return Decision.reject(INVALID_TOPIC, problem.get());
        }
        if (image.topic(create.name()).isPresent()) {
            return Decision.reject(TOPIC_EXISTS, "topic " + create.name() + " exists");
        }
        var colliding = TopicNames.collidesWithInternal(create.name())
                ? Optional.of(TopicNames.collisionKey(create.name()))
                : image.colliding(create.name());
        if (colliding.isPresent()) {
            return Decision.reject(
                    INVALID_TOPIC,
                    "topic " + create.name() + " collides with topic " + colliding.get()
                            + ": metrics can't tell '.' from '_'");
        }
        if (create.partitions() < 1 || create.partitions() > PARTITIONS_MAX) {
            return Decision.reject(
                    INVALID_PARTITIONS,
                    "a topic has 1 to " + PARTITIONS_MAX + " partitions, not " + create.partitions());
        }
        if (create.replicationFactor() < 1) {
            return Decision.reject(
                    INVALID_REPLICATION_FACTOR,
                    "the replication factor must be at least 1, not " + create.replicationFactor());
        }
        var tooLong =
                tooLong(create.configs()).or(() -> MinInSync.problem(create.configs(), create.replicationFactor()));
        if (tooLong.isPresent()) {
            return Decision.reject(INVALID_CONFIG, tooLong.get());
        }
        if (image.topic(create.id()).isPresent()) {
            return Decision.reject(TOPIC_EXISTS, "a topic has the id " + create.id());
        }
        var link = create.mirror();
        if (link != null && !MirrorMachine.mayCreate(image, link, create.name())) {
            return Decision.reject(INVALID_REQUEST, "topic " + create.name() + " can't be mirrored or restored now");
        }
        var choice = create.groups();
        return choice == null
                ? created(
                        create,
                        TopicDistribution.groups(image, create.id(), create.replicationFactor(), create.partitions()),
                        Map.of())
                : PlacementMachine.choose(
                        image,
                        choice,
                        create.replicationFactor(),
                        () -> created(
                                create, choice.groups(create.id(), 0, create.partitions()), choice.generations()));
    }

    private static Decision created(CreateTopic create, List<Integer> groups, Map<Integer, Generation> byGroup) {
        var topic = new TopicState(
                create.id(),
                create.name(),
                groups,
                create.replicationFactor(),
                new TreeMap<>(create.configs()),
                create.nowMs(),
                create.assignment(),
                create.mirror(),
                Generations.of(groups, number -> byGroup.getOrDefault(groups.get(number), Generation.FIRST)));
        return fitting(topic, new TopicCreated(topic));
    }

    private static Decision addPartitions(MetadataImage image, TopicState topic, AddPartitions add) {
        int total = add.total();
        if (total == topic.partitionCount()) {
            return Decision.accept();
        }
        if (TopicNames.isInternal(topic.name())) {
            return Decision.reject(
                    INVALID_PARTITIONS,
                    "the number of partitions of " + topic.name()
                            + " can't change: coordinators find their state by it, and would lose offsets and"
                            + " transactions");
        }
        if (total < topic.partitionCount() || total > PARTITIONS_MAX) {
            return Decision.reject(
                    INVALID_PARTITIONS,
                    "topic " + topic.name() + " has " + topic.partitionCount()
                            + " partitions; the number can only be increased, up to " + PARTITIONS_MAX
                            + ", so it can't be "
                            + total);
        }
        var choice = add.groups();
        return choice == null
                ? added(image, topic, add, TopicDistribution.moreGroups(image, topic, total), Map.of())
                : PlacementMachine.choose(
                        image,
                        choice,
                        TopicDistribution.replicas(image, topic),
                        () -> added(
                                image,
                                topic,
                                add,
                                choice.groups(topic.id(), topic.partitionCount(), total),
                                choice.generations()));
    }

    private static Decision added(
            MetadataImage image,
            TopicState topic,
            AddPartitions add,
            List<Integer> groups,
            Map<Integer, Generation> byGroup) {
        var all = Stream.concat(topic.groups().stream(), groups.stream()).toList();
        int range = MetadataIndex.range(image);
        var generations = Generations.of(
                all,
                number -> number < topic.partitionCount()
                        ? topic.generation(number)
                        : byGroup.getOrDefault(all.get(number), Generation.FIRST)
                                .addedIn(range));
        var added = new PartitionsAdded(topic.id(), groups, add.assignment(), generations);
        return fitting(topic.withMore(groups, added.assignment(), generations), added);
    }

    /** Accepts an event if the resulting topic has a valid assignment. */
    private static Decision fitting(TopicState after, MetadataEvent event) {
        return after.assigned()
                .problem(after.partitionCount())
                .map(problem -> Decision.reject(INVALID_ASSIGNMENT, problem))
                .orElseGet(() -> Decision.accept(event));
    }

    private static Decision alterConfigs(TopicState topic, AlterConfigs alter) {
        var both = alter.remove().stream().filter(alter.set()::containsKey).findFirst();
        if (both.isPresent()) {
            return Decision.reject(INVALID_REQUEST, "config " + both.get() + " is both set and removed");
        }
        var configs = new TreeMap<>(topic.configs());
        configs.putAll(alter.set());
        alter.remove().forEach(configs::remove);
        if (TopicNames.isInternal(topic.name())
                && "compact".equals(topic.configs().get(CLEANUP_POLICY))
                && !"compact".equals(configs.get(CLEANUP_POLICY))) {
            return Decision.reject(
                    INVALID_CONFIG,
                    "the cleanup.policy of " + topic.name()
                            + " can't change: retention would delete the state of coordinators");
        }
        var problem = tooLong(configs).or(() -> MinInSync.problem(configs, topic.replicationFactor()));
        if (problem.isPresent()) {
            return Decision.reject(INVALID_CONFIG, problem.get());
        }
        return configs.equals(topic.configs())
                ? Decision.accept()
                : Decision.accept(new ConfigsReplaced(topic.id(), configs));
    }

    private static Decision changeSecurity(MetadataImage image, ChangeSecurity command) {
        return switch (SecurityMachine.decide(image.security(), command.change(), command.secret())) {
            case Outcome.Done<SecurityState>(var next) ->
                next.equals(image.security()) ? Decision.accept() : Decision.accept(new SecurityReplaced(next));
            case Outcome.Rejected<SecurityState>(var rejection) -> new Decision.Rejected(rejection);
            case Outcome.Unknown<SecurityState> unknown ->
                throw new IllegalStateException("every decision has been handled");
        };
    }

    private static Decision allocate(MetadataImage image, int count) {
        if (count < 1 || count > PRODUCER_IDS_MAX) {
            return Decision.reject(INVALID_REQUEST, "a block has 1 to " + PRODUCER_IDS_MAX + " producer ids");
        }
        return Decision.accept(new ProducerIdsAllocated(image.nextProducerId(), count));
    }

    private static Optional<String> tooLong(Map<String, String> configs) {
        long bytes = configs.entrySet().stream()
                .mapToLong(config -> (config.getKey() + config.getValue()).getBytes(StandardCharsets.UTF_8).length)
                .sum();
        return bytes <= CONFIG_BYTES_MAX
                ? Optional.empty()
                : Optional.of("a topic's configs have at most " + CONFIG_BYTES_MAX + " bytes, not " + bytes);
    }
}
