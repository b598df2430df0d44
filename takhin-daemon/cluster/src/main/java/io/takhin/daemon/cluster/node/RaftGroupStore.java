package io.takhin.daemon.cluster.node;

import io.takhin.common.error.TakhinException;
import io.takhin.daemon.core.metadata.NodeAddress;
import io.takhin.raft.file.RaftLogRecovery;
import io.takhin.raft.group.RaftNode;
import io.takhin.raft.snapshot.Snapshot;
import io.takhin.raft.snapshot.SnapshotStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** Creates and deletes the logs and snapshots of the Raft groups on a node. Blocks on the disk. */
public interface RaftGroupStore {

    /**
     * Creates the groups' directories on the node's first start: peers would mistake a server without its Raft groups
     * for a node of another cluster. On a node that was added later the logs are empty.
     */
    void create() throws IOException;

    /**
     * Creates the log of a data group that this node gets a replica of. Without initial voters, the log is empty, and
     * the leader of the data group fills it.
     */
    void create(int number, List<NodeAddress> initialVoters) throws IOException;

    /**
     * Deletes what a replica of a data group has left, except for a log that {@link RaftNode#remove} has moved away.
     */
    void delete(int number) throws IOException;

    /** Deletes the logs that were moved away. */
    void deleteRemoved() throws IOException;

    /**
     * Checks that no group is missing.
     *
     * @param opened the groups whose logs Ratis has opened
     * @throws IOException if there is a log that Ratis has not opened
     * @throws TakhinException if a log is missing that this node may have acknowledged entries in
     */
    void check(Set<UUID> opened) throws IOException;

    /** Records that all groups exist, so that a missing one is an error from now on. */
    void markFormed() throws IOException;

    /**
     * Prepares the files of a Raft group for its start, see {@link RaftLogRecovery}; returns the damage that was found,
     * for users.
     *
     * @param snapshot its newest intact snapshot
     */
    Optional<String> recover(UUID group, Optional<Snapshot> snapshot) throws IOException;

    /** Whether the partition logs may have the last copy of entries that a Raft group has lost within the last day. */
    default boolean mayHaveLastCopy(UUID group) throws IOException {
        return false;
    }

    /**
     * Carries out a recovery on the logs before they are opened. An interrupted call can be repeated.
     *
     * @param next the ids that the Raft groups get
     * @param commands what follows {@link PendingRecovery#members} in the metadata log, if the recovery sets the
     *     members on this node
     */
    void switchTo(RaftGroupIds next, PendingRecovery recovery, List<ByteBuffer> commands) throws IOException;

    /** The snapshots of a Raft group. */
    SnapshotStore snapshots(UUID group);
}
