package io.takhin.daemon.cluster.apply;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.replica.DataGroupImage;
import io.takhin.daemon.core.replica.DataMachine;
import io.takhin.daemon.core.replica.LogClaims;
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
import java.util.List;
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

    /**
     * The partitions that have neither failed in this attempt nor gone online. Those without a log get it at a later
     * entry.
     */
    private final Set<PartitionId> pending = new HashSet<>();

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
        pending.addAll(offline);
        offline.stream().filter(image::has).forEach(id -> restore(id, LogClaims.Basis.REPLICATED));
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
            List.copyOf(logs.keySet())
                    .forEach(id -> fail(id, new DamagedLogException("its log differs from the result of its entries")));
        } catch (IOException e) {
            List.copyOf(pending).forEach(id -> fail(id, e));
        }
    }

    private boolean isBehind() {
        return !pending.isEmpty() && index < history.applied();
    }

    /** Keeps a partition offline unless its topic has been deleted. */
    private void fail(PartitionId partition, Exception cause) {
        pending.remove(partition);
        logs.remove(partition);
        if (newest.get().has(partition)) {
            replicas.offline().fail(partition, cause);
        }
    }

    /** Restores a log to the private image. */
    private void restore(PartitionId id, LogClaims.Basis basis) {
        var placed = newest.get().topic(id.topicId());
        try {
            if (pending.contains(id) && placed.isPresent()) {
                logs.remove(id);
                repairs.apply(id)
                        .restore(placed.get().topic(), image, basis, history.peers())
                        .ifPresent(log -> logs.put(id, log));
            }
        } catch (IOException | RuntimeException e) {
            fail(id, e);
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
        for (var effect : applied.effects()) {
            switch (effect) {
                case LogEffect.OnPartition change -> write(change.partition(), log -> LogEffects.run(log, change));
                case LogEffect.Place(var topic) ->
                    image.partitionsOf(topic)
                            .filter(id -> !logs.containsKey(id))
                            .forEach(id -> restore(id, LogClaims.Basis.REPLICATED));
                case LogEffect.Adopt adopt -> adopt.partitions().forEach(id -> restore(id, replicas.basis(adopt)));
                case LogEffect.DiscardOffsets(var id) ->
                    write(id, log -> repairs.apply(id).removeLost(log, image.partition(id), history.peers()));
                case LogEffect.Drop drop -> image.partitionsOf(drop.topic()).forEach(logs::remove);
                case LogEffect.Release _ -> {
                    // The log learns its state when it goes online.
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
            fail(partition, e);
        }
    }

    /**
     * Puts logs that have caught up with the data group back online. A log that another data group has taken over
     * meanwhile is left to that data group, because it lacks that group's records.
     */
    private void release() throws IOException {
        var now = newest.get();
        for (var id : List.copyOf(logs.keySet())) {
            boolean hasCaughtUp = now.partition(id).equals(image.partition(id))
                    && now.generation(id).equals(image.generation(id));
            boolean isDone = replicas.locked(id, () -> {
                boolean isOurs = now.has(id) && replicas.claims().isNewest(now, id);
                if (isOurs && hasCaughtUp) {
                    write(id, _ -> repairs.apply(id).finish(now));
                }
                return !isOurs || hasCaughtUp;
            });
            if (isDone) {
                logs.remove(id);
                pending.remove(id);
            }
        }
    }
}
