package io.takhin.daemon.cluster.group;

import static io.takhin.daemon.cluster.group.AsyncOutcomes.refused;

import io.takhin.daemon.cluster.propose.Peers;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection.Reason;
import io.takhin.raft.RaftMember;
import io.takhin.raft.group.RaftReplica;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Reaches the leader of a data group whether or not this node has a replica of it, which can change at any time.
 *
 * @param name its name in messages
 * @param nodeId the id of this node
 * @param here the replica on this node, if there is one
 * @param leader its leader as known to this node
 */
public record RemoteDataGroup(
        UUID id,
        String name,
        int nodeId,
        Supplier<Optional<DataGroupMember>> here,
        Supplier<Optional<RaftMember>> leader)
        implements LeaderAccess {

    /** Sends commands to its leader. */
    public RaftGroupClient client(Peers peers) {
        return new RaftGroupClient(this, this::propose, peers);
    }

    private CompletableFuture<Outcome<byte[]>> propose(ByteBuffer entry) {
        return here.get()
                .map(group -> group.propose(entry))
                .orElseGet(() -> refused(Reason.NOT_LEADER, "no replica here"));
    }

    @Override
    public boolean leads() {
        return here.get().filter(RaftReplica::leads).isPresent();
    }

    @Override
    public Optional<RaftMember> leaderMember() {
        return leader.get();
    }

    @Override
    public CompletableFuture<Boolean> awaitCommitted(Duration timeout) {
        return here.get()
                .map(group -> group.awaitCommitted(timeout))
                .orElseGet(() -> CompletableFuture.completedFuture(false));
    }
}
