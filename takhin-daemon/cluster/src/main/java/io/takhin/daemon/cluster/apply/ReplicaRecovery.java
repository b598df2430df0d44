package io.takhin.daemon.cluster.apply;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.replica.DataGroupImage;
import io.takhin.daemon.core.replica.DataMachine;
import io.takhin.daemon.core.replica.LogEffect;
import io.takhin.daemon.port.log.DamagedLogException;
import io.takhin.daemon.port.log.ReplicaLog;
import io.takhin.raft.LogPosition;
import io.takhin.raft.apply.EntryParts;
import io.takhin.raft.apply.RaftGroupMachine;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * One attempt to bring the offline partition logs of a data group back online, while the apply thread continues with
 * the other partitions.
 *
 * <p>Each log is first restored to its state in the newest snapshot, by a {@link ReplicaRepair}. The entries after the
 * snapshot are then read from the Raft log and decided again on a private image. Decisions are deterministic, so they
 * have the same effects as the first time, and only those on the offline logs are carried out. The last entries are
 * replayed while the apply thread is locked out, so that no entry is missed. A log goes online only if its state in the
 * private image equals the published one. A log that fails at any step stays offline until the next attempt.
 */
final class ReplicaRecovery {

    private final Supplier<DataGroupImage> newest;
    private final Replicas replicas;
    private final Function<PartitionId, ReplicaRepair> repairs;
    private final RaftGroupMachine.History history;

    private final Map<PartitionId, ReplicaLog> logs = new HashMap<>();

    /** The partitions that an entry after the snapshot creates or takes over; their logs are restored at that entry. */
    private final Set<PartitionId> unopened = new HashSet<>();

    private DataGroupImage image;
    private long index = -1;
    private final EntryParts parts = new EntryParts();

    /** An attempt for a data group whose newest image is {@code newest}. */
    ReplicaRecovery(
            Supplier<DataGroupImage> newest,
            Replicas replicas,
            RaftGroupMachine.History history,
            Function<PartitionId, ReplicaRepair> repairs) {
        this.repairs = repairs;
        this.newest = newest;
        this.replicas = replicas;

        this.history = history;
        this.image = DataGroupImage.empty(newest.get().group());
    }

    /** Tries to recover these partitions; those that fail stay offline with the new reason. */
    void run(Collection<PartitionId> offline) {
        var snapshot = history.snapshot();
        if (snapshot.isPresent()) {
            image = DataGroup.imageOf(snapshot.get().body());
            index = snapshot.get().at().index();
        }
        unopened.addAll(offline);
        openKnown();
        try (parts) {
            history.exclusively(this::release);
            while (isBehind()) {
                replay();
            }
            history.exclusively(() -> {
                while (isBehind()) {
                    replay();
                }
                release();
            });
            logs.keySet()
                    .forEach(partition ->
                            fail(partition, new DamagedLogException("its log differs from the result of its entries")));
        } catch (IOException e) {
            logs.keySet().forEach(partition -> fail(partition, e));
            unopened.forEach(partition -> fail(partition, e));
        }
    }

    private boolean isBehind() {
        return !(logs.isEmpty() && unopened.isEmpty()) && index < history.applied();
    }

    /** Keeps a partition offline unless its topic has been deleted. */
    private void fail(PartitionId partition, Exception cause) {
        if (newest.get().has(partition)) {
            replicas.offline().fail(partition, cause);
        }
    }

    /** Restores the logs of the partitions that the private image has now. */
    private void openKnown() {
        for (var partition : unopened.stream().filter(image::has).toList()) {
            unopened.remove(partition);
            newest.get().topic(partition.topicId()).ifPresent(placed -> {
                try {
                    logs.put(
                            partition,
                            repairs.apply(partition)
                                    .restore(placed.topic(), image.partition(partition), history.peers()));
                } catch (IOException | RuntimeException e) {
                    fail(partition, e);
                }
            });
        }
    }

    /** Decides the next entry again and applies its effects to the logs. */
    private void replay() throws IOException {
        index++;
        var entry = history.entry(index);
        if (entry.isEmpty()) {
            return;
        }
        long term = entry.get().term();
        var bytes = entry.get().bytes();
        var whole = EntryParts.isPart(bytes) ? parts.add(new LogPosition(term, index), bytes) : Optional.of(bytes);
        if (whole.isEmpty()) {
            return;
        }
        var applied = DataMachine.apply(image, term, index, whole.get());
        image = applied.image();
        if (applied.reply() instanceof DataMachine.Reply.Command) {
            openKnown();
        }
        for (var effect : applied.effects()) {
            switch (effect) {
                case LogEffect.OnPartition change -> write(change.partition(), log -> LogEffects.run(log, change));
                case LogEffect.Place(var topic) ->
                    image.partitionsOf(topic)
                            .forEach(id -> write(id, log -> LogEffects.place(log, image.partition(id))));
                case LogEffect.Adopt adopt ->
                    adopt.partitions()
                            .forEach(id -> write(
                                    id,
                                    log -> repairs.apply(id)
                                            .align(adopt.topic(), log, image.partition(id), history.peers())));
                case LogEffect.DiscardOffsets(var id) ->
                    write(id, log -> repairs.apply(id).removeLost(log, image.partition(id), history.peers()));
                case LogEffect.Drop drop -> {
                    // The log is deleted when the group's next snapshot is written.
                }
            }
        }
    }

    private void write(PartitionId partition, Replicas.Work work) {
        var log = logs.get(partition);
        if (log == null) {
            return;
        }
        try {
            work.on(log);
        } catch (IOException | RuntimeException e) {
            logs.remove(partition);
            fail(partition, e);
        }
    }

    /**
     * Puts logs that have caught up with the data group back online. A log that another data group has taken over
     * meanwhile is left to that data group, because it lacks that group's records.
     */
    private void release() {
        logs.keySet().removeIf(partition -> {
            var now = newest.get();
            boolean same = now.has(partition) == image.has(partition)
                    && now.partition(partition).equals(image.partition(partition));
            if (same) {
                replicas.unlessTakenOver(now, partition, repairs.apply(partition)::finish);
            }
            return same;
        });
    }
}
