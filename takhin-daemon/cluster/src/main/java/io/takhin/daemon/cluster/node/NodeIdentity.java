package io.takhin.daemon.cluster.node;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.error.UnsupportedLevelException;
import io.takhin.common.file.DurableFiles;
import io.takhin.common.file.StateFile;
import io.takhin.daemon.cluster.RaftOptions;
import io.takhin.daemon.core.metadata.MetadataIndex;
import io.takhin.daemon.port.IdSource;
import io.takhin.raft.RaftMember;
import io.takhin.raft.peer.RecoveryEpoch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The identity of the node that owns a data directory, stored in {@code node.json}.
 *
 * <p>An initial voter starts in stage AWAITING_ADMISSION, until its peers admit it. Other nodes, and an only initial
 * voter, start as MEMBER. A FORMED node has Raft logs, and does not start without them.
 *
 * @param dataGroups the number of data groups that the node began with, 0 if it was added later
 * @param initialVoters the initial voters, each {@code ID@HOST:PORT}; empty for a node that was added later
 * @param incarnation a random id of the directory: a node that returns with another one has lost its data
 * @param stage the stage of becoming a member
 * @param epoch the recovery that the node last took part in, or after which it joined
 * @param pending what the node has to do for a further recovery before it opens its Raft logs; null for nothing
 * @param established the last recovery that is known to have taken effect, because the metadata has had a leader in its
 *     epoch; null for none
 * @param lost the members that its last recovery has excluded
 * @param joinedIndex the {@link MetadataIndex} of the last metadata log entry when the node was added, 0 for an initial
 *     voter
 * @param version the format of the file
 */
public record NodeIdentity(
        int nodeId,
        String clusterId,
        int dataGroups,
        List<String> initialVoters,
        String incarnation,
        Stage stage,
        RecoveryEpoch epoch,
        @Nullable PendingRecovery pending,
        @Nullable RecoveryEpoch established,
        List<RaftMember> lost,
        long joinedIndex,
        int version) {

    /** The stages of becoming a member. */
    public enum Stage {
        /** The node is an initial voter that waits for the others to confirm that it has not been a member before. */
        AWAITING_ADMISSION,
        /** The node may vote. */
        MEMBER,
        /** The node has Raft logs. */
        FORMED,
        /** The node was added later, and another member has listed it in its Raft configuration. */
        CONFIRMED
    }

    /** The name of the file. */
    public static final String FILE = "node.json";

    private static final int VERSION = 1;

    /** Copies the lists. */
    public NodeIdentity {
        initialVoters = List.copyOf(initialVoters);
        lost = List.copyOf(lost);
    }

    /** The identity of a new directory of a cluster's only voter, which has this Raft address. */
    public static NodeIdentity onlyVoter(int nodeId, String clusterId, int dataGroups, String address) {
        return fresh(nodeId, clusterId, dataGroups, List.of(nodeId + "@" + address), Stage.MEMBER);
    }

    /** A node with a new directory. */
    public static NodeIdentity fresh(
            int nodeId, String clusterId, int dataGroups, List<String> initialVoters, Stage stage) {
        return new NodeIdentity(
                nodeId,
                clusterId,
                dataGroups,
                initialVoters,
                new IdSource().draw().toString(),
                stage,
                RecoveryEpoch.FIRST,
                null,
                null,
                List.of(),
                0,
                VERSION);
    }

    /** A new node with these options. */
    public static NodeIdentity fresh(RaftOptions options, Stage stage) {
        return fresh(
                options.nodeId(),
                options.clusterId(),
                options.dataGroups(),
                options.initialVoters().entrySet().stream()
                        .map(voter -> voter.getKey() + "@" + voter.getValue())
                        .toList(),
                stage);
    }

    /**
     * Claims a new directory for a node, or checks that an existing one belongs to it. Returns the stored identity.
     *
     * @throws TakhinException if the directory belongs to another node or cluster; nothing is changed then
     */
    public static NodeIdentity claim(RaftOptions options) throws IOException {
        var wanted = fresh(options, Stage.MEMBER);
        var found = of(options.directory());
        if (found.isPresent()) {
            if (!found.get().isSame(wanted)) {
                throw TakhinException.of(
                        ErrorCode.CONFLICT,
                        options.directory() + " belongs to " + found.get().describe() + ", not to "
                                + wanted.describe());
            }
            return found.get();
        }
        wanted.write(options.directory());
        return wanted;
    }

    /** A copy at another stage. */
    public NodeIdentity at(Stage next) {
        return with(clusterId, dataGroups, next, lost);
    }

    /** A copy as a member of a cluster whose id and number of data groups the initial voters have agreed on. */
    public NodeIdentity in(String cluster, int groups) {
        return with(cluster, groups, Stage.MEMBER, lost);
    }

    /** A copy for a node that was added to a cluster, with the cluster's epoch and the current metadata log index. */
    public NodeIdentity joined(RecoveryEpoch clusterEpoch, long index) {
        return with(
                clusterEpoch,
                null,
                clusterEpoch.number() > 0 ? clusterEpoch : null,
                MetadataIndex.of(clusterEpoch.number(), index));
    }

    /** A copy in the given recovery epoch, with a pending recovery to carry out; null for none. */
    public NodeIdentity recovering(RecoveryEpoch now, @Nullable PendingRecovery next) {
        return with(now, next, established, joinedIndex);
    }

    /** Returns a copy that lists these members as excluded by a recovery. */
    public NodeIdentity without(List<RaftMember> members) {
        return with(clusterId, dataGroups, stage, members);
    }

    /** Returns a copy that records that the metadata group has had a leader in the current recovery epoch. */
    public NodeIdentity withLeader() {
        return with(epoch, pending, epoch, joinedIndex);
    }

    private NodeIdentity with(String cluster, int groups, Stage next, List<RaftMember> excluded) {
        return new NodeIdentity(
                nodeId,
                cluster,
                groups,
                initialVoters,
                incarnation,
                next,
                epoch,
                pending,
                established,
                excluded,
                joinedIndex,
                VERSION);
    }

    private NodeIdentity with(
            RecoveryEpoch now, @Nullable PendingRecovery next, @Nullable RecoveryEpoch led, long index) {
        return new NodeIdentity(
                nodeId, clusterId, dataGroups, initialVoters, incarnation, stage, now, next, led, lost, index, VERSION);
    }

    private boolean isSame(NodeIdentity other) {
        return nodeId == other.nodeId && clusterId.equals(other.clusterId);
    }

    /** Writes the identity to a directory; it survives a power loss on return. */
    public void write(Path directory) throws IOException {
        DurableFiles.createDirectories(directory);
        file(directory).write(this);
    }

    /**
     * Deletes the identity of a node that awaits its admission, and so has never voted. Also deletes its record of the
     * voters that it has admitted.
     */
    public static void deleteUnadmitted(Path directory) throws IOException {
        if (of(directory).filter(NodeIdentity::awaitsAdmission).isPresent()) {
            NodeFiles.forgetPeers(directory);
            file(directory).delete();
        }
    }

    /** Whether the node is an initial voter that belongs to no cluster yet. */
    public boolean awaitsAdmission() {
        return stage == Stage.AWAITING_ADMISSION;
    }

    /** Whether the node has had Raft logs. */
    public boolean isFormed() {
        return stage == Stage.FORMED || stage == Stage.CONFIRMED;
    }

    /** Reads the identity from a directory; empty for a new one. */
    public static Optional<NodeIdentity> of(Path directory) throws IOException {
        var file = file(directory);
        return file.read().map(identity -> identity.supported(file.path()));
    }

    private NodeIdentity supported(Path file) {
        if (version > VERSION) {
            throw UnsupportedLevelException.of(file, "format " + version);
        }
        return this;
    }

    /** Whether the directory belongs to this node and cluster; an empty cluster id matches any. */
    public boolean belongsTo(int id, String cluster) {
        return nodeId == id && (cluster.isEmpty() || cluster.equals(clusterId));
    }

    /** A description for messages. */
    public String describe() {
        return "node " + nodeId + " of cluster " + clusterId;
    }

    /** Whether a directory has an identity, intact or not. */
    public static boolean isIn(Path directory) {
        return file(directory).exists();
    }

    private static StateFile<NodeIdentity> file(Path directory) {
        return new StateFile<>(directory.resolve(FILE), NodeIdentity.class);
    }
}
