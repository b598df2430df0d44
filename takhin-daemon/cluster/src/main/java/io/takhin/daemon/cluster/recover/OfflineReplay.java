package io.takhin.daemon.cluster.recover;

import io.takhin.common.error.FileErrors;
import io.takhin.daemon.cluster.apply.DataGroup;
import io.takhin.daemon.cluster.node.HostedDataGroups;
import io.takhin.daemon.cluster.node.NodeIdentity;
import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.daemon.core.replica.DataGroupImage;
import io.takhin.daemon.core.replica.DataMachine;
import io.takhin.daemon.core.replica.LogEffect;
import io.takhin.daemon.file.NodeVolumes;
import io.takhin.raft.LogPosition;
import io.takhin.raft.apply.EntryParts;
import io.takhin.raft.file.OfflineLog;
import io.takhin.raft.snapshot.Snapshot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The data groups of a stopped node after all entries of their Raft logs, committed or not. Records after a snapshot
 * may be only there: partition logs are not synced until the next one, and each start truncates them to it.
 *
 * @param problems why entries may be missing
 */
public record OfflineReplay(List<DataGroupImage> groups, List<String> problems) {

    /** The result for a directory without Raft logs. */
    public static final OfflineReplay NONE = new OfflineReplay(List.of(), List.of());

    /** Receives the appends of a data group in order. */
    @FunctionalInterface
    public interface Appends {

        /** Receives one append; {@code image} is the state after its entry. */
        void accept(DataGroupImage image, LogEffect.Append append);
    }

    /** Reads a data directory without changing it. */
    public static OfflineReplay of(Path directory, Appends appends) {
        var replay = new OfflineReplay(new ArrayList<>(), new ArrayList<>());
        try {
            var identity =
                    NodeIdentity.of(directory).orElseThrow(() -> new IOException(NodeIdentity.FILE + " is missing"));
            var hosted = HostedDataGroups.in(directory, identity.dataGroups()).open();
            var ids = new RaftGroupIds(identity.clusterId(), hosted, identity.epoch());
            ids.data().forEach(id -> replay.add(directory, ids, id, identity.nodeId(), appends));
        } catch (IOException e) {
            replay.problems.add("the Raft logs can't be read: " + FileErrors.describe(e));
        }
        return replay;
    }

    private void add(Path directory, RaftGroupIds ids, UUID id, int node, Appends appends) {
        try (var parts = new EntryParts()) {
            var snapshot = ids.snapshots(directory, ids.name(id)).newest();
            groups.add(snapshot.map(found -> DataGroup.imageOf(found.body()))
                    .orElse(DataGroupImage.empty(ids.number(id))));
            var log = OfflineLog.read(
                    NodeVolumes.raft(directory).resolve(id.toString()),
                    ids.logId(id, node),
                    snapshot.map(Snapshot::at).orElse(LogPosition.START));
            log.forEachAfterSnapshot((at, bytes) -> {
                var whole = EntryParts.isPart(bytes) ? parts.add(at, bytes) : Optional.of(bytes);
                whole.ifPresent(entry -> apply(at, entry, appends));
            });
            log.suspectedLoss()
                    .ifPresent(suspectedLoss -> problems.add(
                            "the Raft log of " + ids.name(id) + " may lack entries: " + suspectedLoss.cause()));
        } catch (IOException e) {
            problems.add("the Raft log of " + ids.name(id) + " can't be read: " + FileErrors.describe(e));
        }
    }

    private void apply(LogPosition at, ByteBuffer entry, Appends appends) {
        var applied = DataMachine.apply(groups.removeLast(), at.term(), at.index(), entry);
        groups.add(applied.image());
        for (var effect : applied.effects()) {
            if (effect instanceof LogEffect.Append append) {
                appends.accept(applied.image(), append);
            }
        }
    }
}
