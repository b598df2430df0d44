package io.takhin.daemon.core.metadata;

import static io.takhin.daemon.core.Rejection.Reason.CHANGE_IN_PROGRESS;
import static io.takhin.daemon.core.Rejection.Reason.INVALID_REQUEST;

import io.takhin.common.config.Limit;
import io.takhin.daemon.core.metadata.MetadataCommand.Balance;
import io.takhin.daemon.core.metadata.MetadataCommand.ReplaceGroup;
import io.takhin.daemon.core.metadata.MetadataEvent.ClusterFormatted;
import io.takhin.daemon.core.metadata.MetadataEvent.ControlReplaced;
import io.takhin.daemon.core.metadata.MetadataEvent.PartitionsHandedOver;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Decides the metadata commands that place data groups on nodes and assign partitions to data groups. It checks that a
 * planned change is still valid, since the planner's view may be outdated. Pure, like {@link MetadataMachine}.
 */
public final class PlacementMachine {

    /** The default replication factor of data groups. */
    public static final int REPLICAS = 3;

    /** Maximum number of data groups in use, which limits the size of their placement in the metadata. */
    @Limit(of = "Data groups of a cluster", value = "no more are added")
    public static final int GROUPS_MAX = 512;

    /**
     * The number of elections that the lost nodes of a data group are assumed to have held, at most, unseen by any
     * survivor.
     */
    private static final int TERMS_UNSEEN = 10_000;

    private PlacementMachine() {}

    /**
     * The replication factor of the data groups for a topic with the requested replication factor. A topic that is on
     * all voters of a small cluster gets the default, so that it gains replicas as the cluster grows.
     */
    public static int replicasFor(int requested, int voters) {
        return requested < voters ? requested : Math.max(requested, REPLICAS);
    }

    /**
     * Places the data groups that a cluster begins with on its initial voters, each with the highest replication factor
     * that one of its topics requires. Changes nothing if they have placements.
     */
    static List<MetadataEvent> first(MetadataImage image, List<Integer> voters) {
        var placement = image.control().placement();
        if (voters.isEmpty() || placement.nextNumber() > 0) {
            return List.of();
        }
        var replicas = new int[image.dataGroups()];
        Arrays.fill(replicas, REPLICAS);
        for (var topic : image.topics()) {
            topic.groups().forEach(group -> replicas[group] = Math.max(replicas[group], topic.replicationFactor()));
        }
        var groups = IntStream.range(0, replicas.length)
                .mapToObj(group -> DataGroupPlacement.initial(group, voters, replicas[group]))
                .toList();
        return List.of(new ControlReplaced(image.control()
                .with(placement.of(groups).withDataGroups(groups.size()).balancing(true))));
    }

    /** Starts or stops balancing, and changes the number of data groups. */
    static Decision balance(MetadataImage image, Balance balance) {
        if (image.control().change() != null) {
            return Decision.reject(CHANGE_IN_PROGRESS, "a membership change is in progress; try again after it");
        }
        var count = balance.dataGroups();
        if (count != null && (count < 1 || count > GROUPS_MAX)) {
            return Decision.reject(INVALID_REQUEST, "a cluster has 1 to " + GROUPS_MAX + " data groups, not " + count);
        }
        var placement = count == null
                ? image.control().placement()
                : image.control().placement().withDataGroups(count);
        if (!balance.on()) {
            return accept(image, placement.balancing(false), List.of());
        }
        var next = placement.of(placement.groups().stream()
                .map(group -> group.with(group.replicas(), null))
                .toList());
        // Pending requests for specific nodes lose their node lists, just as the reassignments end. They keep their
        // replication factors.
        var targets = RequestedMove.byPartition(next.requested());
        targets.replaceAll((_, target) -> ReplicaTarget.anywhere(target.replicas()));
        targets.entrySet()
                .removeIf(each -> image.groupOf(each.getKey())
                        .flatMap(next::group)
                        .filter(each.getValue()::isMetBy)
                        .isPresent());
        return accept(image, next.balancing(true).requesting(RequestedMove.grouped(targets)), List.of());
    }

    /** Places data groups on nodes, and adds the data groups that have new numbers. */
    static Decision place(MetadataImage image, List<DataGroupPlacement> wanted) {
        var next = image.control().placement();
        for (var placement : wanted) {
            var known = next.group(placement.group());
            if (!isValid(placement) || (known.isEmpty() && !isNext(next, placement))) {
                return Decision.reject(INVALID_REQUEST, "invalid placement of data group " + placement.group());
            }
            if (known.isEmpty() ? !canSplit(next, placement) : isOutdated(next, known.get(), placement)) {
                return Decision.reject(
                        CHANGE_IN_PROGRESS, "data group " + placement.group() + " has changed; try again");
            }
            next = known.isEmpty() ? next.with(placement) : changed(next, known.get(), placement);
        }
        return accept(image, next, List.of());
    }

    private static boolean isValid(DataGroupPlacement placement) {
        return !placement.nodes().isEmpty() && placement.replicas() > 0 && !placement.isAbandoned();
    }

    /** Whether a data group can be added. There is always room for a group that replaces a lost group. */
    private static boolean isNext(ClusterPlacement all, DataGroupPlacement added) {
        return !all.groups().isEmpty()
                && added.group() == all.nextNumber()
                && !added.initialVoters().isEmpty()
                && all.groups().stream().filter(group -> !group.isAbandoned()).count() <= GROUPS_MAX;
    }

    /**
     * Whether a split is valid: the new data group must be on the same nodes as its source, which must not be in
     * another handover.
     */
    private static boolean canSplit(ClusterPlacement all, DataGroupPlacement added) {
        return added.source().isEmpty()
                || added.source()
                        .flatMap(all::group)
                        .filter(parent -> !parent.isAbandoned() && !all.isSplitting(parent.group()))
                        .filter(parent -> parent.nodes().equals(added.nodes()))
                        .isPresent();
    }

    private static boolean isOutdated(ClusterPlacement all, DataGroupPlacement known, DataGroupPlacement wanted) {
        var step = all.handoverStep();
        return known.isAbandoned()
                || wanted.version() != known.version()
                || wanted.replicas() != known.replicas()
                || (!wanted.initialVoters().isEmpty() && !wanted.initialVoters().equals(known.initialVoters()))
                || (wanted.source().isPresent() && !wanted.source().equals(known.source()))
                || (all.isSplitting(known.group()) && !wanted.nodes().equals(known.nodes()))
                || (step != null && step.to() == known.group());
    }

    private static ClusterPlacement changed(ClusterPlacement all, DataGroupPlacement known, DataGroupPlacement wanted) {
        if (known.source().isEmpty() || wanted.source().isPresent()) {
            return all.with(known.movedTo(wanted.nodes()));
        }
        var complete = all.with(known.complete());
        return known.stage() instanceof DataGroupStage.Replacing(var lost) ? complete.retiring(lost) : complete;
    }

    /**
     * Decides a command that puts new partitions into the data groups that its proposer has chosen, and adds those of
     * them that are new. Nothing is added if the command is rejected.
     *
     * @param replicas the requested replication factor, see {@link #replicasFor}
     * @param rest decides the rest of the command
     */
    static Decision choose(MetadataImage image, DataGroupChoice choice, int replicas, Supplier<Decision> rest) {
        var all = image.control().placement();
        var chosen = choice.added().stream().reduce(all, ClusterPlacement::with, (_, last) -> last);
        boolean current = !choice.targets().isEmpty()
                && choice.added().stream()
                        .allMatch(added -> added.group() >= all.nextNumber()
                                && added.source().isEmpty())
                && choice.targets().stream()
                        .distinct()
                        .allMatch(target -> target.term() >= 0
                                && chosen.group(target.group())
                                        .filter(group -> !group.isAbandoned())
                                        .filter(group -> group.replicas() == replicas
                                                || group.replicas() == Math.max(replicas, REPLICAS))
                                        .isPresent());
        if (!current) {
            return Decision.reject(CHANGE_IN_PROGRESS, "the data groups have changed; try again");
        }
        var added = place(image, choice.added());
        if (!(added instanceof Decision.Accepted(var ofGroups))) {
            return added;
        }
        var decision = rest.get();
        return decision instanceof Decision.Accepted(var events)
                ? new Decision.Accepted(
                        Stream.concat(ofGroups.stream(), events.stream()).toList())
                : decision;
    }

    /** Lets an existing data group take over the partitions of a data group with a lower number on the same nodes. */
    static Decision merge(MetadataImage image, DataGroupPlacement child) {
        var all = image.control().placement();
        var parent = child.source().flatMap(all::group);
        boolean possible = parent.filter(from -> from.group() < child.group() && from.replicas() == child.replicas())
                        .isPresent()
                && child.stage() instanceof DataGroupStage.Taking
                && canSplit(all, child)
                && !all.isSplitting(child.group())
                && all.group(child.group()).equals(Optional.of(child.complete()));
        return possible
                ? accept(image, all.with(child), List.of())
                : Decision.reject(CHANGE_IN_PROGRESS, "data group " + child.group() + " has changed; try again");
    }

    /** Retires a data group that has no partitions and is not the last one. */
    static Decision retire(MetadataImage image, int number) {
        var all = image.control().placement();

        boolean possible =
                all.group(number).filter(group -> !group.isAbandoned()).isPresent()
                        && image.partitionsIn(number) == 0
                        && !all.isSplitting(number)
                        && image.control().placed().size() > 1;
        return possible
                ? accept(image, all.retiring(number), List.of())
                : Decision.reject(CHANGE_IN_PROGRESS, "data group " + number + " is in use, or was retired meanwhile");
    }

    /**
     * Replaces a data group that has permanently lost its majority. If it takes part in a split, that split ends with
     * the partitions that have been handed over so far.
     */
    static Decision replace(MetadataImage image, ReplaceGroup command) {
        var next = command.next();
        var all = image.control().placement();
        var lost = next.source()
                .flatMap(all::group)
                .filter(group -> !group.isAbandoned() && next.stage() instanceof DataGroupStage.Replacing);
        if (lost.isEmpty() || !isValid(next) || !isNext(all, next)) {
            return Decision.reject(INVALID_REQUEST, "there is no such data group, or it was replaced meanwhile");
        }
        // The lost group may itself be a replacement that has not received all partitions yet. The partitions that its
        // source still has then count as the lost group's.
        var earlier =
                lost.flatMap(DataGroupPlacement::source).flatMap(all::group).filter(DataGroupPlacement::isAbandoned);
        var numbers = Stream.concat(lost.stream(), earlier.stream())
                .map(DataGroupPlacement::group)
                .toList();
        var step = all.handoverStep();

        if (step != null && !numbers.contains(step.from())) {
            return Decision.reject(
                    CHANGE_IN_PROGRESS, "partitions of data-" + step.from() + " are still changing their data group");
        }
        var abandoned = lost.get().abandoned(next.nodes(), Math.max(0, command.lostTerm()) + TERMS_UNSEEN);
        var after = all.handoverStep(null)
                .of(all.groups().stream()
                        .map(group -> group.source().equals(next.source()) ? group.complete() : group)
                        .toList())
                .with(abandoned);
        if (command.transactionsRecoveredMs() != null) {
            after = after.withTransactionsRecovered(command.transactionsRecoveredMs());
        }
        var events = new ArrayList<MetadataEvent>();
        if (earlier.isPresent()) {
            after = after.retiring(earlier.get().group());
            events.addAll(handedOver(image, earlier.get(), abandoned.group(), 0));
        }
        var keeping = DeletionPause.keepingCopies(image);
        if (!command.withoutRecords()) {
            return accept(keeping, after.with(next), events);
        }
        events.addAll(handedOver(image.with(events), abandoned, next.group(), DataGroupPlacement.FIRST_LEADER_TERM));
        return accept(keeping, after.with(next.complete()).retiring(abandoned.group()), events);
    }

    /** Assigns all partitions of an abandoned data group to another group, without their state. */
    private static List<MetadataEvent> handedOver(MetadataImage image, DataGroupPlacement from, int to, int toTerm) {
        int shift =
                HandoverStep.epochShift(from.stage() instanceof DataGroupStage.Abandoned(var term) ? term : 0, toTerm);
        return image.topicsByName().stream()
                .filter(topic -> topic.groups().contains(from.group()))
                .map(topic -> handedOver(topic.handedOver(
                        number -> topic.groups().get(number) == from.group(),
                        to,
                        last -> last.next(shift).recoveredIn(MetadataIndex.range(image)))))
                .toList();
    }

    private static MetadataEvent handedOver(TopicState after) {
        return new PartitionsHandedOver(after.id(), after.groups(), after.generations());
    }

    /** Starts to hand over some partitions from the source of a handover to its target. */
    static Decision start(MetadataImage image, HandoverStep step) {
        var all = image.control().placement();
        if (step.equals(all.handoverStep())) {
            return Decision.accept();
        }
        boolean possible = all.handoverStep() == null
                && step.partitions().size() <= HandoverStep.PARTITIONS_MAX
                && all.group(step.to())
                        .filter(to -> to.source().equals(Optional.of(step.from())))
                        .isPresent()
                && step.partitions().stream()
                        .allMatch(partition -> image.groupOf(partition).equals(Optional.of(step.from())));
        return possible
                ? accept(image, all.handoverStep(step), List.of())
                : Decision.reject(CHANGE_IN_PROGRESS, "these partitions can't change their data group now");
    }

    /**
     * Ends a handover step by assigning its partitions to the new data group. Topics that were deleted meanwhile are
     * ignored.
     */
    static Decision end(MetadataImage image, HandoverStep step) {
        var all = image.control().placement();
        if (!step.equals(all.handoverStep())) {
            return Decision.accept();
        }
        return accept(
                image,
                all.handoverStep(null),
                image.topicsOf(step).stream()
                        .map(topic -> handedOver(step.handedOver(topic, MetadataIndex.range(image))))
                        .toList());
    }

    /** Accepts a command with a new cluster placement and the given topic events. */
    static Decision accept(MetadataImage image, ClusterPlacement next, List<MetadataEvent> ofTopics) {
        var events = new ArrayList<MetadataEvent>();
        if (next.nextNumber() > image.dataGroups()) {
            events.add(new ClusterFormatted(image.clusterId(), next.nextNumber()));
        }
        events.addAll(ofTopics);
        if (!next.equals(image.control().placement())) {
            events.add(new ControlReplaced(image.control().with(next)));
        }
        return new Decision.Accepted(events);
    }
}
