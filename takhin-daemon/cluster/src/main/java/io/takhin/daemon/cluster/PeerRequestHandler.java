package io.takhin.daemon.cluster;

import io.takhin.common.json.RecordJson;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.cluster.admin.MemberTasks;
import io.takhin.daemon.cluster.admin.RaftAdmin;
import io.takhin.daemon.cluster.admission.JoinListener;
import io.takhin.daemon.cluster.admission.KnownIncarnations;
import io.takhin.daemon.cluster.apply.PeerAdmission;
import io.takhin.daemon.cluster.apply.ReplicaQuery;
import io.takhin.daemon.cluster.apply.SnapshotTransfer;
import io.takhin.daemon.cluster.group.DataGroupMember;
import io.takhin.daemon.cluster.group.RaftGroupMember;
import io.takhin.daemon.cluster.group.RaftGroups;
import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.daemon.cluster.partition.PartitionQueryHandler;
import io.takhin.daemon.cluster.propose.CommandOrder;
import io.takhin.daemon.cluster.propose.ForwardedEntries;
import io.takhin.daemon.cluster.propose.ProposalReply;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.metadata.DataGroupPlacement;
import io.takhin.daemon.core.replica.AppendEntry;
import io.takhin.daemon.file.FreeSpaceGuard;
import io.takhin.daemon.port.BlockingCall;
import io.takhin.raft.peer.PeerIdentity;
import io.takhin.raft.peer.PeerMessage;
import io.takhin.raft.peer.PeerMessageHandler;
import io.takhin.raft.peer.UnknownRaftGroupException;
import io.takhin.raft.snapshot.Snapshot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Handles the messages of other nodes: entries to propose, calls between protocol handlers, and {@link ReplicaQuery}
 * requests.
 */
final class PeerRequestHandler implements PeerMessageHandler {

    private final String clusterId;
    private final int dataGroups;
    private final Duration takeoverMax;
    private final RaftGroupIds ids;
    private final KnownIncarnations incarnations;
    private final Executor background;
    private volatile @Nullable Parts parts;

    /**
     * The collaborators, which exist only after the node was opened.
     *
     * @param links answers calls between protocol handlers
     * @param member serves requests about the node
     * @param admin serves requests about its replicas
     * @param space refuses appends while the disk is too full
     * @param partitions answers nodes without a replica
     */
    record Parts(
            RaftGroups groups,
            RaftPeerLink links,
            MemberTasks member,
            RaftAdmin admin,
            FreeSpaceGuard space,
            PartitionQueryHandler partitions) {}

    /** {@code background} runs what may block. */
    PeerRequestHandler(RaftOptions options, RaftGroupIds ids, KnownIncarnations incarnations, Executor background) {
        this.clusterId = options.clusterId();
        this.dataGroups = options.dataGroups();
        this.takeoverMax = options.tuning().takeoverMax();
        this.ids = ids;
        this.incarnations = incarnations;
        this.background = background;
    }

    void connect(Parts newParts) {
        parts = newParts;
    }

    @Override
    public boolean isPublic(ByteBuffer query) {
        return ReplicaQuery.isPublic(query);
    }

    @Override
    public CompletableFuture<byte[]> answer(PeerMessage message, PeerIdentity from) throws IOException {
        var query =
                message.kind() == PeerMessage.Kind.QUERY ? ReplicaQuery.read(message, RecordJson.Unknown.REFUSE) : null;
        boolean known = ids.has(message.group());
        if (query instanceof ReplicaQuery.Admit admit) {
            // Initial voters request admission from each other before their Raft groups run.
            var checked = admit.from(from);
            return known || message.group().equals(JoinListener.GROUP)
                    ? BlockingCall.async(
                            background,
                            () -> RecordJson.toBytes(incarnations.admit(checked).in(clusterId, dataGroups)))
                    : CompletableFuture.completedFuture(RecordJson.toBytes(PeerAdmission.refused(
                            "the cluster exists, and does not know this data directory of node " + checked.nodeId())));
        }
        var connected = parts;
        if (connected != null && query instanceof ReplicaQuery.Status) {
            connected.admin.polledBy(from, known);
        }
        if (!known && !(query instanceof ReplicaQuery.Recovery)) {
            throw new UnknownRaftGroupException("this node has no Raft group " + message.group());
        }
        if (connected == null) {
            throw new IOException("the node is starting");
        }
        if (query instanceof ReplicaQuery.Recovery(var asked)) {
            return BlockingCall.async(background, () -> RecordJson.toBytes(connected.admin.answer(asked)));
        }
        RaftGroupMember<?> group = connected
                .groups
                .of(message.group())
                .orElseThrow(() -> new UnknownRaftGroupException("this node has no replica of " + message.group()));
        if (query instanceof ReplicaQuery.ApplyLog && group.isStopped()) {
            throw new UnknownRaftGroupException("the replica of " + group.name() + " on this node has stopped");
        }
        if (!group.isOpen()) {
            // This is not a PeerNotReadyException, which a leader would take to mean that it can add this node now.
            throw new IOException("the node is starting");
        }
        if (!isForRecovery(connected, group, query)) {
            group.requireRunning();
        }
        return switch (message.kind()) {
            // Proposals are handled on this thread, which preserves the order of a peer's requests.
            case PROPOSAL -> propose(connected, group, message.content()).thenApply(ProposalReply::toBytes);
            case CALL -> connected.links.answer(message.content());
            case QUERY -> query(connected, group, Objects.requireNonNull(query), message.content());
        };
    }

    /**
     * Whether a recovery needs the query answered even if the replica is not running. A replica that was being added
     * when its data group lost its majority never starts, but may have the records.
     */
    private static boolean isForRecovery(Parts connected, RaftGroupMember<?> group, @Nullable ReplicaQuery query) {
        return query instanceof ReplicaQuery.ReportLog
                || (query != null
                        && group instanceof DataGroupMember data
                        && connected
                                .groups
                                .image()
                                .control()
                                .placed(data.number())
                                .filter(DataGroupPlacement::isAbandoned)
                                .isPresent());
    }

    private CompletableFuture<byte[]> query(
            Parts connected, RaftGroupMember<?> group, ReplicaQuery query, ByteBuffer json) {
        if (query instanceof ReplicaQuery.OnPartition(var id, var partition, var asked)) {
            return connected.partitions.answer(new PartitionId(id, partition), asked);
        }
        if (query instanceof ReplicaQuery.Elected(var node)) {
            connected.member.monitor().query(node);
            return CompletableFuture.completedFuture(new byte[0]);
        }
        if (query instanceof ReplicaQuery.CanTakeOver) {
            return group.canTakeOver(takeoverMax).thenApply(able -> new byte[] {(byte) (able ? 1 : 0)});
        }
        if (query instanceof ReplicaQuery.ReleaseLog) {
            return BlockingCall.async(background, group.snapshotter()::repair)
                    .thenCompose(_ -> group.maintenance().releaseLog())
                    .thenApply(_ -> new byte[0]);
        }
        // A status request never waits for other work, because a node that does not reply counts as unreachable.
        return query instanceof ReplicaQuery.Status
                ? CompletableFuture.completedFuture(RecordJson.toBytes(connected.member.status()))
                : BlockingCall.async(background, () -> answer(connected, group, query, json));
    }

    private CompletableFuture<Outcome<byte[]>> propose(Parts connected, RaftGroupMember<?> group, ByteBuffer entry) {
        if (ForwardedEntries.isPart(entry)) {
            return group.forwardedEntries().add(entry, whole -> propose(connected, group, whole));
        }
        if (CommandOrder.isStamped(entry)) {
            return group.proposeStamped(entry);
        }
        var full = AppendEntry.is(entry) && !group.id().equals(ids.metadata())
                ? connected.space.refusal()
                : Optional.<Rejection>empty();
        return full.isPresent()
                ? CompletableFuture.completedFuture(new Outcome.Rejected<>(full.get()))
                : group.propose(entry);
    }

    private static byte[] answer(Parts connected, RaftGroupMember<?> group, ReplicaQuery query, ByteBuffer json)
            throws IOException {
        return switch (query) {
            case ReplicaQuery.NewestSnapshot _ -> SnapshotTransfer.start(newestSnapshot(group));
            case ReplicaQuery.SnapshotPart(var position) -> SnapshotTransfer.part(newestSnapshot(group), position);
            case ReplicaQuery.Records _, ReplicaQuery.BatchPart _ -> {
                group.snapshotter().extend();
                yield group.machine().answer(json);
            }
            case ReplicaQuery.StartOffset _,
                    ReplicaQuery.ValidRecords _,
                    ReplicaQuery.Salvage _,
                    ReplicaQuery.Verified _,
                    ReplicaQuery.TopicSizes _ -> group.machine().answer(json);
            case ReplicaQuery.Extents _, ReplicaQuery.Hash _, ReplicaQuery.TakeSnapshot _, ReplicaQuery.ApplyLog _ ->
                connected.admin.answer(group, query);
            case ReplicaQuery.ReportLog _ ->
                RecordJson.toBytes(group.integrity()
                        .orElseThrow(() -> new IOException("the Raft log is closed"))
                        .report());
            case ReplicaQuery.Yielded yielded -> {
                connected.member.memberYielded(yielded);
                yield new byte[0];
            }
            case ReplicaQuery.Join _ -> throw new IOException("this node belongs to a cluster already");
            case ReplicaQuery.Status _,
                    ReplicaQuery.Admit _,
                    ReplicaQuery.Recovery _,
                    ReplicaQuery.OnPartition _,
                    ReplicaQuery.Elected _,
                    ReplicaQuery.CanTakeOver _,
                    ReplicaQuery.ReleaseLog _ -> throw new IllegalStateException("answered before");
        };
    }

    private static Snapshot newestSnapshot(RaftGroupMember<?> group) throws IOException {
        return group.snapshotter().newestForCopy().orElseThrow(() -> new IOException("there is no snapshot yet"));
    }
}
