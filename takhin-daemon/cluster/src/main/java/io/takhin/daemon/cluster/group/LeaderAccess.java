package io.takhin.daemon.cluster.group;

import io.takhin.raft.RaftMember;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** How this node reaches the leader of a Raft group, with or without its own replica. Does not block. */
interface LeaderAccess {

    /** The group's id. */
    UUID id();

    /** The group's name in messages. */
    String name();

    /** The id of this node. */
    int nodeId();

    /** Whether this node leads and has applied all entries of earlier terms. */
    boolean leads();

    /** Whether the replica that this object accesses has been removed, so that retries are useless. */
    default boolean isRemoved() {
        return false;
    }

    /** The current term of this node's replica; empty without a replica. */
    default OptionalLong replicaTerm() {
        return OptionalLong.empty();
    }

    /** The leader known to this node. */
    Optional<RaftMember> leaderMember();

    /** Completes with true when this node's replica has applied everything that was committed before the call. */
    CompletableFuture<Boolean> awaitCommitted(Duration timeout);
}
