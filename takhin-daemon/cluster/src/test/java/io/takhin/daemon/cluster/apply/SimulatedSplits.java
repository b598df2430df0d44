package io.takhin.daemon.cluster.apply;

import io.takhin.common.json.RecordJson;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.cluster.placement.HandoverRunner;
import io.takhin.daemon.core.FeatureLevel;
import io.takhin.daemon.core.metadata.DataGroupPlacement;
import io.takhin.daemon.core.metadata.DataGroupStage;
import io.takhin.daemon.core.metadata.HandoverStep;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.metadata.NodeAddress;
import io.takhin.daemon.core.placement.HandoverSteps;
import io.takhin.daemon.core.replica.CommandReply;
import io.takhin.daemon.core.replica.DataCommand;
import io.takhin.daemon.core.replica.DataGroupImage;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/**
 * Moves partitions of the first data group to the last one with the real {@link HandoverRunner}, while all else
 * continues.
 */
final class SimulatedSplits implements HandoverRunner.DataGroups {

    private static final int CHILD = SimulatedCluster.DATA_GROUPS - 1;
    private static final int WAIT_STEPS = 300;

    private static final List<Integer> VOTERS = List.of(0, 1, 2);

    private final SimulatedCluster cluster;
    private boolean running;
    private int handoverSteps;

    SimulatedSplits(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    /** Begins a change of groups, or continues one. */
    void act() {
        var image = cluster.image();
        if (image.featureLevel() < FeatureLevel.OLDEST || image.dataGroups() == 0) {
            propose(new MetadataCommand.RaiseFeatureLevel(FeatureLevel.NEWEST, null));
        } else if (image.control().placed().isEmpty()) {
            propose(new MetadataCommand.FormatCluster(image.clusterId(), image.dataGroups(), VOTERS));
        } else if (image.dataGroups() == CHILD) {
            var child = DataGroupPlacement.added(
                    CHILD,
                    VOTERS.stream()
                            .map(id -> new NodeAddress(id, "db" + id + ":7000"))
                            .toList(),
                    3,
                    new DataGroupStage.Halving(0));
            propose(new MetadataCommand.PlaceGroups(List.of(child)));
        } else if (isQuiet()) {
            var next = HandoverSteps.next(image, 0, CHILD, true);
            if (!next.isEmpty()) {
                var partition = next.get(cluster.random().nextInt(next.size()));
                propose(new MetadataCommand.StartHandoverStep(new HandoverStep(0, CHILD, List.of(partition), 1000)));
            }
        } else {
            finish();
        }
    }

    /** How often partitions have changed their group. */
    int handoverSteps() {
        return handoverSteps;
    }

    boolean isQuiet() {
        return cluster.image().control().placement().handoverStep() == null;
    }

    /** Continues a change of groups that has begun. */
    void finish() {
        if (running || isQuiet()) {
            return;
        }
        var now = cluster.metadata().orElseThrow();
        running = true;
        try {
            propose(new HandoverRunner(this)
                    .run(now.image().control().placement().handoverStep(), now.image(), now.index()));
            handoverSteps++;
            if (cluster.random().nextInt(4) == 0) {
                losePowerWhenForgotten();
            }
        } catch (IOException e) {
            // The next attempt repeats it.
            return;
        } finally {
            running = false;
        }
    }

    /** The worst moment: the first group's snapshot no longer has the partitions. */
    private void losePowerWhenForgotten() throws IOException {
        await(this::isQuiet);
        cluster.operators().reconcile();
        awaitSnapshot(0, command(0, new DataCommand.ForgetProducers(0)).index());
        await(() -> {
            var replicas = cluster.replicas("data-0");
            replicas.forEach(SimulatedReplica::writeSnapshot);
            return replicas.stream().allMatch(SimulatedReplica::isCurrent);
        });
        cluster.losePower();
    }

    /** Lets the deletion of a topic overtake its adoption by a data group that has other partitions of it. */
    private void deleteFirst(int group, TopicId topic) throws IOException {
        propose(cluster.operators().deletion(topic));
        await(() -> cluster.leader("data-" + group)
                .filter(leader ->
                        cluster.metadataOn(leader.node()).image().topic(topic).isEmpty())
                .isPresent());
        cluster.operators().reconcile();
        command(group, new DataCommand.ForgetProducers(0));
    }

    private void propose(MetadataCommand command) {
        cluster.leader("metadata").ifPresent(leader -> leader.raft().propose(MetadataGroup.toBytes(command), _ -> {}));
    }

    @Override
    public CommandReply command(int group, DataCommand command) throws IOException {
        if (command instanceof DataCommand.Adopt(var topics, var _)
                && !topics.isEmpty()
                && Collections.frequency(topics.getFirst().topic().groups(), group) > 1
                && cluster.random().nextBoolean()) {
            deleteFirst(group, topics.getFirst().topic().id());
        }
        var answer = new AtomicReference<byte[]>();
        cluster.leader("data-" + group)
                .orElseThrow(() -> new IOException("no leader"))
                .raft()
                .propose(DataGroup.toBytes(command), answer::set);
        await(() -> answer.get() != null);
        return RecordJson.read(answer.get(), CommandReply.class, RecordJson.Unknown.REFUSE);
    }

    @Override
    public void awaitMetadata(int group, long entry) {
        // The metadata is never recovered here.
    }

    @Override
    public void awaitSnapshot(int group, long index) throws IOException {
        await(() -> {
            var replicas = cluster.replicas("data-" + group);
            replicas.forEach(SimulatedReplica::writeSnapshot);
            return replicas.stream()
                            .filter(replica -> replica.snapshotter()
                                            .newest()
                                            .map(snapshot -> snapshot.at().index())
                                            .orElse(-1L)
                                    >= index)
                            .count()
                    > SimulatedCluster.NODES / 2;
        });
    }

    private void await(BooleanSupplier condition) throws IOException {
        for (int n = 0; !condition.getAsBoolean(); n++) {
            if (n == WAIT_STEPS) {
                throw new IOException("timed out");
            }
            cluster.pass();
        }
    }

    @Override
    public DataGroupImage survivorState(int group, int node) {
        throw new AssertionError("no data group is abandoned");
    }
}
