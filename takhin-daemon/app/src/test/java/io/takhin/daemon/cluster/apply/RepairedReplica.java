package io.takhin.daemon.cluster.apply;

import io.takhin.common.json.RecordJson;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.DataGroupImage;
import io.takhin.daemon.core.replica.LogClaims;
import io.takhin.daemon.core.replica.LogFate;
import io.takhin.daemon.core.replica.OffsetRange;
import io.takhin.daemon.core.replica.PartitionState;
import io.takhin.daemon.core.replica.Producers;
import io.takhin.daemon.core.replica.RecoveryNeed;
import io.takhin.daemon.port.RecordedFaults;
import io.takhin.daemon.port.log.LogLoss;
import io.takhin.daemon.port.log.ReplicaStore;
import io.takhin.daemon.storage.Claims;
import io.takhin.raft.apply.RaftGroupMachine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** The copies, repairs and salvages of a topic's first partition in one store, for the tests of other packages. */
public final class RepairedReplica implements RaftGroupMachine.Source {

    private final TopicState topic;
    private final PartitionId id;
    private final Replicas replicas;
    private final ReplicaRepair repair;

    public RepairedReplica(ReplicaStore store, TopicState topic) {
        this.topic = topic;
        id = topic.partition(0);
        store.follow(_ -> RecoveryNeed.SPARE);
        replicas = new Replicas(store, Claims.CLUSTER, 1, () -> 0, _ -> true);
        repair = new ReplicaRepair(id, () -> image(0), replicas, replicas.copies(), new RecordedFaults());
    }

    @Override
    public byte[] query(byte[] query) throws IOException {
        return new CatchUp.Responder(replicas)
                .answer(ReplicaQuery.read(ByteBuffer.wrap(query), RecordJson.Unknown.REFUSE));
    }

    public boolean isOnline() {
        return !replicas.isOffline(id);
    }

    /** Copies the missing records as the installation of a snapshot does. */
    public void catchUp(long endOffset, RaftGroupMachine.Source leader) throws IOException {
        var claim = Claims.replicated(new OffsetRange(0, endOffset));
        if (replicas.store().settle(topic, id, claim).action() == LogFate.Action.COPY) {
            new CatchUp(leader, id, -1).run(replicas.log(id), image(endOffset).partition(id));
            var _ = replicas.store().settle(topic, id, claim);
        }
    }

    /** Restores the log as that of an offline replica, without a loss. */
    public void restore(long endOffset, List<RaftGroupMachine.Source> peers) throws IOException {
        var _ = repair.restore(topic, image(endOffset), LogClaims.Basis.REPLICATED, peers);
        repair.finish(image(endOffset));
    }

    public LogLoss salvage(long endOffset, List<RaftGroupMachine.Source> peers, boolean dryRun) throws IOException {
        var others = peers.stream()
                .map(peer -> new CatchUp(peer, id, -1).validRecords())
                .toList();
        var loss = replicas.store().salvage(topic, id, new OffsetRange(0, endOffset), others, dryRun);
        if (!dryRun) {
            repair.finish(image(endOffset));
        }
        return loss;
    }

    private DataGroupImage image(long endOffset) {
        return DataGroupImage.empty(0).with(topic, 1).with(id, new PartitionState(0, endOffset, Producers.NONE));
    }
}
