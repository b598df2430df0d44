package io.takhin.daemon.cluster.apply;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.metadata.MetadataIndex;
import io.takhin.daemon.core.replica.DataGroupImage;
import io.takhin.raft.apply.RaftGroupMachine;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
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
        var known = newest.get();
        if (beforeInstall == null) {
            beforeInstall = known;
        }

        replicas.take(
                target, target.partitions().filter(id -> !target.partition(id).released()));
        var continued = target.partitions()
                .filter(id -> !known.has(id) && continuesLog(target, id))
                .collect(Collectors.toSet());
        replace(target);
        var own = target.partitions().filter(id -> replicas.owns(target, id)).toList();
        // An earlier process may have left records of a partition that is new to this replica. Its log was not
        // recovered, so it is emptied.
        own.stream()
                .filter(id -> !known.has(id) && !continued.contains(id))
                .forEach(id -> replicas.run(id, log -> log.revertTo(0)));

        for (var id : own) {
            copy(id, target, leader);
        }
        publish.accept(target);
        beforeInstall = null;
        target.partitions().forEach(signals::fire);
    }

    /**
     * Whether the existing log of a partition can be continued. That requires that an earlier data group, whose
     * snapshot may still include the records, has opened the log on this node. The records equal the leader's, unless a
     * recovery may have reused their offsets.
     */
    private boolean continuesLog(DataGroupImage target, PartitionId id) {
        var generation = target.generation(id);
        return generation.number() > 0
                && generation.recoveries().isEmpty()
                && !MetadataIndex.isAfterRecovery(
                        target.topic(id.topicId()).orElseThrow().metadataIndex())
                && replicas.online(id).isPresent();
    }

    /** Drops the topics that the target image lacks, and opens the topics that it has. */
    private void replace(DataGroupImage target) {
        for (var placed : List.copyOf(newest.get().topics())) {
            if (target.topic(placed.topic().id()).isEmpty()) {
                var topic = placed.topic();
                publish.accept(newest.get().without(topic.id()));
                replicas.drop(target.group(), topic);
                newest.get().partitionsOf(topic).forEach(signals::fire);
            }
        }
        for (var placed : target.topics()) {
            replicas.place(
                    target, placed.topic(), target.partitionsOf(placed.topic()).toList());
            publish.accept(newest.get().with(placed.topic(), placed.metadataIndex()));
        }
    }

    private void copy(PartitionId id, DataGroupImage target, RaftGroupMachine.Source leader) throws IOException {
        // A later data group may have taken over this partition while the other partitions were copied.
        if (replicas.isOffline(id) || !replicas.owns(target, id)) {
            return;
        }
        try {
            new CatchUp(leader, id).run(replicas.log(id), target.partition(id));
            LogEffects.refuseLost(replicas.log(id), target.partition(id));
        } catch (CatchUp.UnreachableException e) {
            try {
                replicas.store().copyInterrupted();
            } catch (IOException unnoted) {
                e.addSuppressed(unnoted);
            }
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
        before.partitions()
                .filter(id -> replicas.owns(before, id))
                .forEach(id -> replicas.run(id, log -> {
                    long end = before.partition(id).endOffset();
                    if (log.endOffset() < end) {
                        // The installation had dropped the topic, and its log is deleted.
                        throw new IOException("its records from offset " + log.endOffset() + " are missing");
                    }
                    log.revertTo(end);
                }));
        beforeInstall = null;
    }
}
