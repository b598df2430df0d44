package io.takhin.daemon.cluster.apply;

import io.takhin.common.json.RecordJson;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.DataGroupImage;
import io.takhin.daemon.core.replica.DataMachine;
import io.takhin.daemon.core.replica.DataSnapshot;
import io.takhin.daemon.core.replica.LogEffect;
import io.takhin.daemon.core.replica.PartitionState;
import io.takhin.daemon.port.FaultHandler;
import io.takhin.daemon.port.log.DamagedLogException;
import io.takhin.daemon.port.log.ReplicaLog;
import io.takhin.raft.LogPosition;
import io.takhin.raft.apply.EntryParts;
import io.takhin.raft.apply.RaftGroupMachine;
import io.takhin.raft.snapshot.Snapshot;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * One attempt to bring the offline partition logs of a data group back online, while the apply thread continues with
 * the other partitions.
 *
 * <p>Each log is first restored to its state in the newest snapshot: damaged batches are replaced, missing records are
 * copied from a peer, and later records are truncated. The entries after the snapshot are then read from the Raft log
 * and decided again on a private image. Decisions are deterministic, so they have the same effects as the first time,
 * and only those on the offline logs are carried out. The last entries are replayed while the apply thread is locked
 * out, so that no entry is missed. A log goes online only if its state in the private image equals the published one. A
 * log that fails at any step stays offline until the next attempt.
 */
final class ReplicaRecovery {

    private final Supplier<DataGroupImage> newest;
    private final Replicas replicas;
    private final ReplicaCopies copies;
    private final RaftGroupMachine.History history;
    private final Set<PartitionId> emptied;
    private final FaultHandler faults;
    private final Map<PartitionId, ReplicaLog> logs = new HashMap<>();
    private DataGroupImage image;
    private long index = -1;
    private final EntryParts parts = new EntryParts();

    /**
     * An attempt for a group whose newest image is {@code newest}. Adds to {@code emptied} the partitions whose logs it
     * empties; the next attempt resumes their copies.
     */
    ReplicaRecovery(
            Supplier<DataGroupImage> newest,
            Replicas replicas,
            ReplicaCopies copies,
            RaftGroupMachine.History history,
            Set<PartitionId> emptied,
            FaultHandler faults) {
        this.faults = faults;
        this.emptied = emptied;
        this.newest = newest;
        this.replicas = replicas;
        this.copies = copies;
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
        for (var partition : offline) {
            newest.get().topic(partition.topicId()).ifPresent(placed -> open(placed.topic(), partition));
        }
        try (parts) {
            history.exclusively(this::release);
            while (!logs.isEmpty() && index < history.applied()) {
                replay();
            }
            history.exclusively(() -> {
                while (!logs.isEmpty() && index < history.applied()) {
                    replay();
                }
                release();
            });
            logs.keySet()
                    .forEach(partition ->
                            fail(partition, new DamagedLogException("its log differs from the result of its entries")));
        } catch (IOException e) {
            logs.keySet().forEach(partition -> fail(partition, e));
        }
    }

    /** Keeps a partition offline unless its topic has been deleted. */
    private void fail(PartitionId partition, Exception cause) {
        if (newest.get().has(partition)) {
            replicas.offline().fail(partition, cause);
        }
    }

    private void open(TopicState topic, PartitionId partition) {
        try {
            var state = image.partition(partition);
            if (replicas.offline().isDamaged(partition) && replicas.offline().isReplicated()) {
                repair(topic, partition, state);
            }
            var log = replicas.reopen(topic, partition);
            if (log.endOffset() < state.endOffset()) {
                copy(log, state);
            } else if (image.has(partition)) {
                LogEffects.restore(log, state);
            }
            // Otherwise an entry after the snapshot creates the partition, or takes over its records.
            logs.put(partition, log);
        } catch (IOException | RuntimeException e) {
            fail(partition, e);
        }
    }

    /**
     * Replaces damaged batches by those of another member. Nothing is removed before a member has confirmed that it has
     * the partition.
     */
    private void repair(TopicState topic, PartitionId partition, PartitionState state) throws IOException {
        var failure =
                new DamagedLogException(replicas.offline().problem(partition).orElse("its log is damaged"));
        for (var peer : history.peers()) {
            try {
                var source = new CatchUp(copies.from(peer), partition);
                source.requirePresent();
                if (history.snapshot().isPresent()) {
                    noteIncomplete(partition);
                }
                var replaced = replicas.store().repair(topic, partition, state, source::records);
                if (replaced.isEmpty()) {
                    emptied.add(partition);
                }
                faults.replicaRepaired(
                        topic.name() + "-" + partition.partition(),
                        replaced.isEmpty() ? "all records" : "record batches: " + replaced.getAsInt());
                return;
            } catch (IOException e) {
                failure.addSuppressed(e);
            }
        }
        throw failure;
    }

    /**
     * Copies records that the Raft log no longer has from another member. A compacted partition is copied completely,
     * because the other replicas may have removed tombstones that this log has never seen.
     */
    private void copy(ReplicaLog log, PartitionState state) throws IOException {
        var failure = new IOException("its records from offset " + log.endOffset() + " to " + state.endOffset()
                + " are missing, and no other node has them");
        for (var peer : history.peers()) {
            try {
                var source = new CatchUp(copies.from(peer), log.id());
                if (newest.get().has(log.id())) {
                    source.requirePresent();
                }
                if (log.mayHaveGaps() && !emptied.contains(log.id())) {
                    noteIncomplete(log.id());
                    source.empty(log, state);
                    emptied.add(log.id());
                }
                source.run(log, state);
                return;
            } catch (IOException e) {
                failure.addSuppressed(e);
            }
        }
        throw failure;
    }

    /**
     * Marks a log as incomplete in the newest snapshot. Otherwise a restart during the copy would mistake the missing
     * end of the log for records that compaction has removed.
     */
    private void noteIncomplete(PartitionId partition) throws IOException {
        var snapshot = history.snapshot().orElseThrow();
        var content = DataGroup.read(snapshot.body());
        var incomplete = new HashSet<>(content.incomplete());
        if (incomplete.add(partition)) {
            var body = RecordJson.toBytes(DataSnapshot.of(content.image(), incomplete));
            history.amend(new Snapshot(snapshot.at(), body));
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
                            .forEach(id -> write(id, log -> LogEffects.place(log, image.partition(id))));
                case LogEffect.Adopt adopt ->
                    adopt.partitions()
                            .forEach(id -> write(id, log -> {
                                if (log.endOffset() < image.partition(id).endOffset()) {
                                    copy(log, image.partition(id));
                                }
                                LogEffects.adopt(log, image.partition(id));
                            }));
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

    /** Puts logs that have caught up with the group back online. */
    private void release() {
        logs.keySet().removeIf(partition -> {
            var now = newest.get();
            boolean same = now.has(partition) == image.has(partition)
                    && now.partition(partition).equals(image.partition(partition));
            if (same) {
                replicas.offline().recovered(partition);
            }
            return same;
        });
    }
}
