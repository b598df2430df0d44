package io.takhin.daemon.cluster.apply;

import io.takhin.common.admin.cluster.ClusterRecover;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.cluster.apply.SalvageResult.Condition;
import io.takhin.daemon.core.replica.DataGroupImage;
import io.takhin.daemon.port.FaultHandler;
import io.takhin.daemon.port.log.DamagedLogException;
import io.takhin.daemon.port.log.LogLoss;
import io.takhin.daemon.port.log.ReplicaLog;
import io.takhin.raft.apply.RaftGroupMachine;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Runs the repairs of a data group's replicas on this node, and the salvages that operators request. One thread at a
 * time runs both, so a repair and a salvage never change a log at the same time. Only {@link #poll} and
 * {@link #isVerified} are thread-safe.
 */
final class ReplicaRepairs {

    /** Partitions with at most this many records are recovered first. */
    private static final int SMALL_RECORDS = 100_000;

    /**
     * The maximum number of remembered salvage requests. Beyond this number the oldest request is forgotten, and starts
     * over if it is repeated.
     */
    private static final int REQUESTS_MAX = 2 * ClusterRecover.Partition.LISTED_MAX;

    private static final SalvageResult PENDING = SalvageResult.of(Condition.PENDING);

    private final Supplier<DataGroupImage> newest;
    private final Replicas replicas;
    private final ReplicaCopies copies;
    private final FaultHandler faults;
    private final Map<PartitionId, ReplicaRepair> repairs = new HashMap<>();

    /** The remembered salvage requests with their results, oldest first. Guarded by {@code this}. */
    private final SequencedMap<ReplicaQuery.Salvage, SalvageResult> requests = new LinkedHashMap<>();

    /**
     * Identifies the membership change for which a verification of all records was last requested.
     * {@code verificationDone} identifies the last one that was verified.
     */
    private volatile long verificationWanted = -1;

    private volatile long verificationDone = -1;

    ReplicaRepairs(Supplier<DataGroupImage> newest, Replicas replicas, ReplicaCopies copies, FaultHandler faults) {
        this.newest = newest;
        this.replicas = replicas;
        this.copies = copies;
        this.faults = faults;
    }

    /** Queues a request for the next {@link #run} unless it is known, and returns its result so far. */
    synchronized SalvageResult poll(ReplicaQuery.Salvage request) {
        var result = requests.computeIfAbsent(request, _ -> PENDING);
        if (requests.size() > REQUESTS_MAX) {
            requests.pollFirstEntry();
        }
        return result;
    }

    /**
     * Whether all records were verified for the membership change that {@code occasion} identifies. If not, the next
     * {@link #run} verifies them.
     */
    boolean isVerified(long occasion) {
        verificationWanted = occasion;
        return verificationDone == occasion;
    }

    /**
     * Verifies all records if that was requested. Damage takes the replica offline. Each run repeats the verification
     * until it finds no damage.
     */
    private void verify() {
        long occasion = verificationWanted;
        var image = newest.get();
        if (occasion != verificationDone
                && image.partitions().filter(id -> replicas.owns(image, id)).allMatch(this::isIntact)) {
            verificationDone = occasion;
        }
    }

    private boolean isIntact(PartitionId id) {
        try {
            var log = replicas.online(id);
            return !copies.hasEnded()
                    && log.isPresent()
                    && log.get().findDamage().isEmpty();
        } catch (IOException e) {
            return false;
        }
    }

    private synchronized List<ReplicaQuery.Salvage> pending() {
        return requests.keySet().stream()
                .filter(request -> PENDING.equals(requests.get(request)))
                .toList();
    }

    private synchronized void complete(ReplicaQuery.Salvage request, SalvageResult result) {
        requests.replace(request, result);
    }

    /** Tries to recover the offline partitions that are due, and then serves the pending requests. Blocks. */
    void run(Set<PartitionId> offline, RaftGroupMachine.History history) {
        repairs.keySet().retainAll(offline);
        // Small partitions come first, so that they don't wait for the copy of a large one.
        var bySize =
                offline.stream().filter(replicas.offline()::isDue).collect(Collectors.partitioningBy(this::isSmall));
        List.of(bySize.get(true), bySize.get(false)).forEach(batch -> recover(batch, history));
        if (offline.isEmpty()) {
            verify();
        }
        for (var request : pending()) {
            try {
                complete(request, serve(request, history));
            } catch (IOException | RuntimeException e) {
                complete(
                        request,
                        new SalvageResult(
                                Condition.FAILED, LogLoss.NONE, Objects.toString(e.getMessage(), e.toString())));
            }
        }
    }

    private boolean isSmall(PartitionId id) {
        var state = newest.get().partition(id);
        return state.endOffset() - state.startOffset() <= SMALL_RECORDS;
    }

    private void recover(List<PartitionId> offline, RaftGroupMachine.History history) {
        if (!offline.isEmpty()) {
            new ReplicaRecovery(newest, replicas, history, this::repair).run(offline);
        }
    }

    private ReplicaRepair repair(PartitionId id) {
        return repairs.computeIfAbsent(id, _ -> new ReplicaRepair(id, newest, replicas, copies, faults));
    }

    private SalvageResult serve(ReplicaQuery.Salvage request, RaftGroupMachine.History history) throws IOException {
        var id = new PartitionId(request.id(), request.partition());
        var image = newest.get();
        if (!image.has(id) || !replicas.owns(image, id)) {
            return SalvageResult.of(Condition.ABSENT);
        }
        var online = replicas.online(id);
        if (online.isPresent() && online.get().findDamage().isEmpty()) {
            return SalvageResult.of(Condition.INTACT);
        }
        var accepted = request.accepted();
        if (accepted == null) {
            var loss =
                    repair(id).preview(image.topic(id.topicId()).orElseThrow().topic(), history);
            return new SalvageResult(replicas.isOffline(id) ? Condition.OFFLINE : Condition.DAMAGED, loss, "");
        }
        // This runs between two entries, so that no append is in progress.
        history.exclusively(() -> replicas.online(id)
                .flatMap(ReplicaLog::damage)
                .ifPresent(damage -> replicas.offline().fail(id, new DamagedLogException(damage))));
        var loss = repair(id)
                .accepting(accepted, () -> recover(replicas.isOffline(id) ? List.of(id) : List.of(), history));
        var problem = replicas.offline().problem(id).or(() -> replicas.damage(id));
        return new SalvageResult(problem.isEmpty() ? Condition.INTACT : Condition.FAILED, loss, problem.orElse(""));
    }
}
