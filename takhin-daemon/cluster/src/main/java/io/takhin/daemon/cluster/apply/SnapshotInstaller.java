package io.takhin.daemon.cluster.apply;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.replica.DataGroupImage;
import io.takhin.daemon.core.replica.LogClaims;
import io.takhin.raft.apply.RaftGroupMachine;
import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Installs the leader's snapshot on a replica of a data group that needs entries which the leader has purged (Raft §7).
 * It drops and opens topics to match the snapshot, lets a {@link CatchUp} copy the missing records of each partition,
 * and then publishes the snapshot's image. A partition whose copy fails goes offline without stopping the others; only
 * an unreachable leader fails the installation. It can then be resumed, or abandoned, which restores the earlier state.
 * No entries are applied meanwhile.
 */
final class SnapshotInstaller {

    private final Supplier<DataGroupImage> newest;
    private final Consumer<DataGroupImage> publish;
    private final Replicas replicas;
    private final Signals signals;
    /** The state before an installation that has not finished, null otherwise. */
    private @Nullable DataGroupImage beforeInstall;

    /** Installs snapshots in the data group whose image is read by {@code newest} and replaced by {@code publish}. */
    SnapshotInstaller(
            Supplier<DataGroupImage> newest, Consumer<DataGroupImage> publish, Replicas replicas, Signals signals) {
        this.newest = newest;
        this.publish = publish;
        this.replicas = replicas;
        this.signals = signals;
    }

    /** Brings the partition logs and the image to the state {@code target}. */
    void install(DataGroupImage target, RaftGroupMachine.Source leader) throws IOException {
        if (beforeInstall == null) {
            beforeInstall = newest.get();
        }
        replace(target);
        var own = target.partitions()
                .filter(id -> !target.partition(id).released())
                .toList();
        var lagging = own.stream()
                .filter(id -> replicas.settleForCopy(target, id, LogClaims.Basis.REPLICATED))
                .toList();
        // The manifests say so first, because the leader may be lost with all other copies of what a start would
        // truncate.
        replicas.store().flush(lagging).forEach(replicas.offline()::fail);
        for (var id : lagging) {
            copy(id, target, leader);
        }
        publish.accept(target);
        own.forEach(id -> replicas.settle(target, id, LogClaims.Basis.REPLICATED));
        beforeInstall = null;
        target.partitions().forEach(signals::fire);
    }

    /** Drops the topics and partitions that the target image lacks, and opens those that it has. */
    private void replace(DataGroupImage target) {
        var before = newest.get();
        var next = before;
        for (var placed : before.topics()) {
            next = target.topic(placed.topic().id()).isEmpty()
                    ? next.without(placed.topic().id())
                    : next;
        }
        for (var placed : target.topics()) {
            next = next.with(placed.topic(), placed.metadataIndex());
        }
        publish.accept(next);
        target.topics().forEach(placed -> replicas.configure(target, placed.topic()));
        for (var placed : before.topics()) {
            var gone = before.partitionsOf(placed.topic())
                    .filter(id -> !target.has(id))
                    .toList();
            replicas.giveUp(
                    gone.stream(),
                    target.topic(placed.topic().id()).orElse(placed).metadataIndex());
            gone.forEach(signals::fire);
        }
    }

    private void copy(PartitionId id, DataGroupImage target, RaftGroupMachine.Source leader) throws IOException {
        try {
            new CatchUp(leader, id, target.generation(id).history())
                    .run(work -> replicas.write(target, id, work), target.partition(id));
        } catch (CatchUp.UnreachableException e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            replicas.offline().fail(id, e);
        }
    }

    /** Returns to the state before an installation that has not finished, if there is one. */
    void abandon() {
        var before = beforeInstall;
        if (before == null) {
            return;
        }
        replace(before);
        publish.accept(before);
        // Entries up to the copied offsets will be applied again, each with the end offset it had on the other
        // nodes.
        before.partitions().forEach(id -> replicas.settle(before, id, LogClaims.Basis.REPLICATED));
        beforeInstall = null;
    }
}
