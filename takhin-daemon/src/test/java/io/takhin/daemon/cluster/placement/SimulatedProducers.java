package io.takhin.daemon.cluster.placement;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.FeatureLevel;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.metadata.DataGroupPlacement;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.placement.Voters;
import io.takhin.daemon.core.replica.AppendEntry;
import io.takhin.daemon.core.replica.AppendOrigin;
import io.takhin.daemon.core.replica.Appended;
import io.takhin.daemon.core.replica.DataGroupImage;
import io.takhin.daemon.core.replica.DataMachine;
import io.takhin.daemon.port.Records;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Appends through any node by that node's metadata, and checks the invariants: an acknowledged record is on a majority
 * of its data group, offsets and leader epochs never go back, and a partition accepts appends in one group at most.
 */
final class SimulatedProducers {

    private static final int APPENDS_EACH_TICK = 4;
    private static final int RECENT_MAX = 100;
    private static final ByteBuffer BATCH = Records.batchAt(0, "record");

    /** The newest acknowledgement of a partition. */
    private record Acknowledged(long endOffset, long leaderEpoch) {}

    private final SimulatedPlacement cluster;
    private final Map<PartitionId, Acknowledged> acknowledged = new LinkedHashMap<>();

    /** The partitions that get records, and are checked after each tick. */
    private final List<PartitionId> recent = new ArrayList<>();

    SimulatedProducers(SimulatedPlacement cluster) {
        this.cluster = cluster;
    }

    /** Writes to these partitions in place of others. */
    void prefer(List<PartitionId> partitions) {
        partitions.stream().filter(id -> !recent.contains(id)).forEach(recent::add);
        recent.subList(0, Math.max(0, recent.size() - RECENT_MAX)).clear();
    }

    void send() {
        var random = cluster.random();
        for (int n = 0; n < APPENDS_EACH_TICK && !recent.isEmpty(); n++) {
            var id = recent.get(random.nextInt(recent.size()));
            var asked = cluster.hosts().get(random.nextInt(cluster.hosts().size()));
            groupOf(asked.image(), id)
                    .filter(group -> group.leader()
                            .flatMap(leader -> groupOf(leader.image(), id))
                            .equals(Optional.of(group)))
                    .ifPresent(group -> append(group, id));
        }
    }

    private Optional<SimulatedRaftGroup> groupOf(MetadataImage image, PartitionId id) {
        return image.topic(id.topicId())
                .filter(topic -> id.partition() < topic.partitionCount())
                .map(topic -> cluster.group(topic.groups().get(id.partition())));
    }

    private void append(SimulatedRaftGroup group, PartitionId id) {
        var item = new AppendEntry.Item(id, AppendOrigin.CLIENT, BATCH.duplicate());
        long epoch = group.term();
        group.propose(new AppendEntry(cluster.nowMs(), List.of(item)).toBytes(FeatureLevel.UNSET), reply -> {
            if (((DataMachine.Reply.Appends) reply).outcomes().getFirst() instanceof Outcome.Done<Appended>(var done)
                    && cluster.image().topic(id.topicId()).isPresent()) {
                var before = acknowledged.getOrDefault(id, new Acknowledged(0, 0));
                assertTrue(epoch >= before.leaderEpoch, () -> "the leader epoch of " + id + " went back");
                assertTrue(done.baseOffset() >= before.endOffset, () -> "the offsets of " + id + " went back");
                acknowledged.put(id, new Acknowledged(done.endOffsetExclusive(), epoch));
                cluster.count("records");
            }
        });
    }

    /** Gives up the records of a lost data group that a remaining log lacks. */
    void forget(int group, DataGroupImage remaining) {
        acknowledged.replaceAll((id, before) -> groupOf(cluster.image(), id)
                        .filter(known -> known.number == group)
                        .isEmpty()
                ? before
                : new Acknowledged(
                        Math.min(before.endOffset, remaining.partition(id).endOffset()), before.leaderEpoch));
    }

    void check() {
        recent.forEach(this::check);
        var regrouping = cluster.image().control().placement().regrouping();
        if (regrouping != null
                && !cluster.image()
                        .control()
                        .placed(regrouping.from())
                        .orElseThrow()
                        .isGivenUp()) {
            for (var id : regrouping.partitions()) {
                assertFalse(
                        accepts(regrouping.from(), id)
                                && accepts(regrouping.to(), id)
                                && groupOf(cluster.image(), id).isPresent(),
                        () -> id + " accepts appends in two data groups");
            }
        }
    }

    private boolean accepts(int group, PartitionId id) {
        var image = cluster.group(group).committed().image();
        return image.has(id) && !image.partition(id).released();
    }

    /** Checks all partitions that ever got records. */
    void checkAll() {
        acknowledged.keySet().removeIf(id -> cluster.image().topic(id.topicId()).isEmpty());
        acknowledged.keySet().forEach(this::check);
    }

    /** A destroyed disk counts as long as its node is a member: the group has to replace it before it loses another. */
    private void check(PartitionId id) {
        var newest = acknowledged.get(id);
        var found = groupOf(cluster.image(), id).filter(_ -> newest != null && newest.endOffset > 0);
        if (found.isEmpty()) {
            return;
        }
        var group = found.get();
        var placement = cluster.image().control().placed(group.number);
        boolean givenUp = placement.filter(DataGroupPlacement::isGivenUp).isPresent();
        var voters = givenUp
                ? new Voters(0, placement.get().nodes())
                : group.committed().voters();
        var newer = group.leader().isPresent() && !givenUp ? group.last().voters() : voters;
        assertTrue(
                isOnMajority(group, voters, id, newest) || isOnMajority(group, newer, id, newest),
                () -> "an acknowledged record of " + id + " is not on a majority of " + group);
    }

    private boolean isOnMajority(SimulatedRaftGroup group, Voters voters, PartitionId id, Acknowledged newest) {
        return SimulatedRaftGroup.isMajority(
                voters,
                voters.nodes().stream()
                        .map(node -> cluster.host(node).replica(group.number))
                        .filter(replica -> replica != null
                                && replica.last.image().partition(id).endOffset() >= newest.endOffset)
                        .count());
    }
}
