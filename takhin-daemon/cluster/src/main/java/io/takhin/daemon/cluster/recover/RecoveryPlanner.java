package io.takhin.daemon.cluster.recover;

import io.takhin.common.admin.cluster.ClusterRecover.Plan;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.cluster.node.PendingRecovery;
import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.daemon.core.metadata.DataGroupStage;
import io.takhin.daemon.core.metadata.NodeAddress;
import io.takhin.daemon.core.placement.SurvivingLogs;
import io.takhin.raft.RaftMember;
import io.takhin.raft.peer.RecoveryEpoch;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides what a cluster needs to continue with the nodes that have answered. Pure: each step of a recovery surveys the
 * nodes and plans again, so nothing has to be remembered when it is interrupted.
 *
 * <p>If the metadata has lost its quorum, all survivors change to a new {@link RecoveryEpoch}, which separates them
 * from the lost nodes. The one with the most up-to-date log, the <em>source</em>, changes last, when no other log can
 * grow any more, and continues as the only voter. It has every entry that a survivor knows to be committed (Raft
 * §5.4.1), so the others keep their logs and follow it. Data groups that have a majority among the survivors just
 * continue. Each of the others is replaced from its most up-to-date log.
 *
 * @param surveys the answers, at least one
 * @param self the node that leads the recovery; a voter is the source if no other log is ahead, which saves a restart
 */
record RecoveryPlanner(List<NodeSurvey> surveys, int self) {

    /**
     * A data group without a majority.
     *
     * @param survivor the node whose log continues; empty if none has one
     * @param term the highest term in the surviving logs
     * @param missing the members of the cluster that should have a replica and have not answered
     * @param damaged the partitions whose replica on the survivor is known to be damaged
     */
    record Lost(
            NodeSurvey.Placed group,
            Optional<Integer> survivor,
            int term,
            List<Integer> missing,
            Set<PartitionId> damaged) {}

    /** A node that has to change to another epoch. */
    record Switch(NodeSurvey node, PendingRecovery recovery) {}

    /** The node that leads the metadata with a majority, in the highest epoch if there are several. */
    Optional<NodeSurvey> leader() {
        return surveys.stream()
                .filter(node -> node.led().contains(RaftGroupIds.METADATA) && hasQuorum(node.epoch()))
                .max(Comparator.comparingInt(node -> node.epoch().number()));
    }

    /** Whether the metadata has a leader, or elects one by itself. */
    boolean hasQuorum() {
        return surveys.stream().anyMatch(node -> hasQuorum(node.epoch()));
    }

    private boolean hasQuorum(RecoveryEpoch epoch) {
        return new SurvivingLogs(surveys.stream()
                        .filter(node -> node.epoch().equals(epoch))
                        .map(NodeSurvey::metadata)
                        .toList())
                .hasMajority();
    }

    /** The source: the node whose metadata log the recovery continues from. */
    NodeSurvey source() {
        return leader().orElseGet(() -> Collections.max(
                surveys,
                Comparator.comparing(NodeSurvey::metadata, SurvivingLogs.UP_TO_DATE)
                        .thenComparingInt(node -> -node.epoch().number())
                        .thenComparing(NodeSurvey::isVoter)
                        .thenComparing(node -> node.id() == self)));
    }

    /** The nodes that have answered and are members according to the source. */
    List<NodeSurvey> survivors() {
        var source = source();
        return surveys.stream()
                .filter(node ->
                        node.id() == source.id() || source.members().anyMatch(member -> member.id() == node.id()))
                .sorted(Comparator.comparingInt(NodeSurvey::id))
                .toList();
    }

    private List<Integer> survivorIds() {
        return survivors().stream().map(NodeSurvey::id).toList();
    }

    /**
     * A survivor that the node leading the recovery does not know as a member. That node could overlook the survivor
     * after a restart.
     */
    Optional<Integer> survivorUnknownToSelf() {
        var known = surveys.stream()
                .filter(node -> node.id() == self)
                .flatMap(NodeSurvey::members)
                .map(RaftMember::id)
                .toList();
        return survivorIds().stream()
                .filter(id -> source().id() != self && !known.contains(id) && !hasQuorum())
                .findFirst();
    }

    /** The members that have not answered. */
    List<Integer> missing() {
        var present = survivorIds();
        return source().members()
                .map(RaftMember::id)
                .filter(id -> !present.contains(id))
                .sorted()
                .toList();
    }

    /** The missing members that the recovery removes: those that a Raft group without a majority waits for. */
    List<Integer> lostNodes() {
        return hasQuorum()
                ? lostGroups().stream()
                        .filter(lost -> lost.group.partitions() > 0)
                        .flatMap(lost -> lost.missing.stream())
                        .distinct()
                        .sorted()
                        .toList()
                : missing();
    }

    /** Whether some survivors are in different epochs, and so don't see each other's status. */
    boolean isBetweenEpochs() {
        return surveys.stream().map(NodeSurvey::epoch).distinct().count() > 1;
    }

    /**
     * The nodes that have yet to change their epoch, in order. If the metadata has a leader, these are the members that
     * an interrupted recovery has left in another epoch, except those whose metadata log is ahead of the source's and
     * so has a history of its own.
     */
    List<Switch> switches() {
        var source = source();
        boolean led = leader().isPresent();
        if (!led && hasQuorum()) {
            return List.of();
        }
        var epoch = led ? source.epoch() : nextEpoch();
        var others = survivors().stream()
                .filter(node -> node.id() != source.id() && !node.epoch().equals(epoch))
                .filter(node -> SurvivingLogs.UP_TO_DATE.compare(node.metadata(), source.metadata()) <= 0)
                .sorted(Comparator.comparing(node -> node.id() == self))
                .map(node -> new Switch(node, new PendingRecovery(epoch, null)));
        return led
                ? others.toList()
                : Stream.concat(others, Stream.of(new Switch(source, new PendingRecovery(epoch, members()))))
                        .toList();
    }

    /**
     * The epoch that the survivors change to. An epoch that the source has not entered has never had a leader, so an
     * interrupted recovery continues in it.
     */
    private RecoveryEpoch nextEpoch() {
        var highest = highestEpoch();
        return highest.number() > source().epoch().number()
                        && highest.survivors().equals(survivorIds())
                ? highest
                : new RecoveryEpoch(highest.number() + 1, survivorIds());
    }

    RecoveryEpoch highestEpoch() {
        return Collections.max(
                        surveys, Comparator.comparingInt(node -> node.epoch().number()))
                .epoch();
    }

    /**
     * The members that an accepted plan calls lost, but that have answered: to this survey, or to another operator's
     * recovery, which may be restarting them.
     *
     * @param running the nodes that have a process, but no survey
     */
    List<String> returned(Plan accepted, List<Integer> running) {
        var log = accepted.metadata();
        var restarted = log != null && highestEpoch().number() > log.epoch()
                ? highestEpoch().survivors()
                : List.<Integer>of();
        return source().members()
                .map(RaftMember::id)
                .filter(id -> !missing().contains(id) || running.contains(id) || restarted.contains(id))
                .map(String::valueOf)
                .filter(accepted.lostNodes()::contains)
                .toList();
    }

    /**
     * The part of an accepted plan that has taken effect. The nodes that have returned are among its survivors.
     *
     * @param paused whether the metadata shows that it was recovered
     */
    Plan carriedOut(Plan accepted, List<String> returned, boolean paused) {
        var members =
                source().members().map(member -> String.valueOf(member.id())).toList();
        var used = source().groups().stream().map(NodeSurvey.Placed::name).toList();
        var removed = accepted.lostNodes().stream()
                .filter(id -> !members.contains(id))
                .toList();
        return new Plan(
                Stream.concat(accepted.survivors().stream(), returned.stream()).toList(),
                removed,
                hasQuorum() && (paused || (!removed.isEmpty() && removed.equals(accepted.lostNodes())))
                        ? accepted.metadata()
                        : null,
                accepted.groups().stream()
                        .filter(group -> !used.contains(group.group()))
                        .toList());
    }

    private PendingRecovery.Members members() {
        var source = source();
        var others = survivors().stream()
                .filter(node -> node.id() != source.id())
                .map(NodeSurvey::node)
                .collect(Collectors.partitioningBy(
                        node -> source.voters().stream().anyMatch(voter -> voter.id() == node.id())));
        return new PendingRecovery.Members(
                source.node(), others.getOrDefault(true, List.of()), others.getOrDefault(false, List.of()));
    }

    /**
     * The data groups to replace, in order. While a handover step runs, only the data group whose replacement ends that
     * step can be replaced.
     */
    List<Lost> lostGroups() {
        var survivors = survivors();
        return source().groups().stream()
                .filter(group -> !hasMajority(group, survivors) || handsOverToLost(group, survivors))
                .sorted(Comparator.comparing(group -> !group.handingOver()))
                .map(group -> lost(group, survivors))
                .toList();
    }

    /**
     * Whether a data group is handing over to a target without a majority. It may have released partitions, which only
     * its replacement can serve again.
     */
    private boolean handsOverToLost(NodeSurvey.Placed group, List<NodeSurvey> survivors) {
        return group.handingOver()
                && source().groups().stream()
                        .anyMatch(target -> target.placement()
                                        .source()
                                        .equals(Optional.of(group.placement().group()))
                                && !hasMajority(target, survivors));
    }

    /**
     * Whether a data group is lost, but can't be replaced before a handover step between two other data groups has
     * ended.
     */
    boolean waitsForHandover() {
        var lost = lostGroups();
        return !lost.isEmpty()
                && !lost.getFirst().group.handingOver()
                && source().groups().stream().anyMatch(NodeSurvey.Placed::handingOver);
    }

    private Lost lost(NodeSurvey.Placed group, List<NodeSurvey> survivors) {
        var logs = logs(group.name(), survivors);
        // If this data group has no surviving log, the data group that it was taking partitions from may have one.
        var best = logs.best()
                .or(() -> group.placement()
                        .source()
                        .flatMap(source ->
                                logs(RaftGroupIds.dataName(source), survivors).best()));
        return new Lost(
                group,
                best.map(SurvivingLogs.Log::node),
                Math.toIntExact(logs.logs().stream()
                        .mapToLong(SurvivingLogs.Log::term)
                        .max()
                        .orElse(0)),
                missing().stream()
                        .filter(node -> logs.voters().contains(node)
                                || group.placement().has(node))
                        .toList(),
                survivors.stream()
                        .filter(node ->
                                best.filter(log -> log.node() == node.id()).isPresent())
                        .flatMap(node -> node.damaged().stream())
                        .filter(replica -> replica.group() == group.placement().group()
                                || group.placement().stage().equals(new DataGroupStage.Replacing(replica.group())))
                        .map(NodeSurvey.Replica::id)
                        .collect(Collectors.toSet()));
    }

    /**
     * The survivors without a replica of a lost data group. They may have had a replica of it, or of its partitions,
     * earlier.
     */
    List<NodeSurvey> withoutReplica(Lost lost) {
        return survivors().stream()
                .filter(node -> !lost.survivor.equals(Optional.of(node.id()))
                        && logs(lost.group.name(), List.of(node)).best().isEmpty())
                .toList();
    }

    /**
     * Whether the survivors are a majority of a data group. An initial voter that has not opened its replica of a new
     * data group yet counts, because it is about to open it.
     */
    private static boolean hasMajority(NodeSurvey.Placed group, List<NodeSurvey> survivors) {
        var initial =
                group.placement().initialVoters().stream().map(NodeAddress::id).toList();
        var opening = survivors.stream()
                .filter(node -> initial.contains(node.id()) && !node.logs().containsKey(group.name()))
                .map(node -> new SurvivingLogs.Log(node.id(), 0, -1, initial, true, false));
        return new SurvivingLogs(Stream.concat(logs(group.name(), survivors).logs().stream(), opening)
                        .toList())
                .hasMajority();
    }

    private static SurvivingLogs logs(String group, List<NodeSurvey> survivors) {
        return new SurvivingLogs(survivors.stream()
                .flatMap(node -> Stream.ofNullable(node.logs().get(group)))
                .toList());
    }

    /** What the partitions still wait for if no data group is lost; empty if all can be served. */
    Optional<String> unfinished() {
        return source().groups().stream()
                .filter(group -> group.placement().stage() instanceof DataGroupStage.Replacing
                        || (group.partitions() > 0
                                && surveys.stream().noneMatch(node -> node.led().contains(group.name()))))
                .findFirst()
                .map(group -> group.placement().stage() instanceof DataGroupStage.Replacing(var lost)
                        ? "moving the partitions of " + RaftGroupIds.dataName(lost) + " to " + group.name()
                        : "waiting for a leader of " + group.name());
    }

    /** The partitions of data groups with a majority whose replica is damaged on every voter that has answered. */
    List<NodeSurvey.Replica> damaged() {
        var survivors = survivors();
        return source().groups().stream()
                .filter(group -> hasMajority(group, survivors))
                .flatMap(group -> {
                    var logs = logs(group.name(), survivors);
                    return survivors.stream()
                            .filter(node -> logs.voters().contains(node.id()))
                            .flatMap(node -> node.damaged().stream())
                            .filter(replica ->
                                    replica.group() == group.placement().group())
                            .collect(Collectors.groupingBy(
                                    replica -> replica, LinkedHashMap::new, Collectors.counting()))
                            .entrySet()
                            .stream()
                            .filter(report -> report.getValue() >= logs.present())
                            .map(Map.Entry::getKey);
                })
                .toList();
    }
}
