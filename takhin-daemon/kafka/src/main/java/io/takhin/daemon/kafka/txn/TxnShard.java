package io.takhin.daemon.kafka.txn;

import io.takhin.daemon.kafka.txn.TxnMachine.Caller;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.coordinator.common.runtime.CoordinatorMetadataImage;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;
import org.apache.kafka.coordinator.common.runtime.CoordinatorShard;
import org.apache.kafka.coordinator.common.runtime.CoordinatorTimer;
import org.apache.kafka.coordinator.transaction.TransactionState;
import org.apache.kafka.server.common.TransactionVersion;
import org.apache.kafka.timeline.SnapshotRegistry;
import org.apache.kafka.timeline.TimelineHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The transactional ids of one partition of {@code __transaction_state}. Kafka's coordinator runtime makes one call at
 * a time. Requests produce records, and only replaying a record changes the state. The runtime reverts changes that it
 * can't write.
 */
final class TxnShard implements CoordinatorShard<CoordinatorRecord> {

    private static final int EXPIRED_PER_RUN_MAX = 1_000;

    /**
     * The maximum delay of the first check for unused ids after loading. With the full interval, the check would never
     * run if leaders changed more often than that.
     */
    private static final long FIRST_EXPIRATION_MS = 30_000;

    /** After this time without a transaction, an id leaves its room in {@link ExpectedPartitions} to others. */
    private static final long EXPECTED_IDLE_MS = 10_000;

    private final TopicPartition name;
    private final TxnSettings settings;
    private final Time time;
    private final CoordinatorTimer<CoordinatorRecord> timer;
    private final UnaryOperator<Duration> expiry;
    private final Prepared prepared;
    private final TimelineHashMap<String, Txn> txns;

    /** The open transactions in {@link #txns} have these partitions too, but clients and markers do not. */
    private final ExpectedPartitions expected = new ExpectedPartitions();

    /** {@code expiry} returns how long unused ids are kept now, given the usual time. */
    TxnShard(
            TopicPartition name,
            TxnSettings settings,
            Time time,
            CoordinatorTimer<CoordinatorRecord> timer,
            SnapshotRegistry snapshots,
            UnaryOperator<Duration> expiry,
            Prepared prepared) {
        this.name = name;
        this.settings = settings;
        this.time = time;
        this.timer = timer;
        this.expiry = expiry;
        this.prepared = prepared;
        this.txns = new TimelineHashMap<>(snapshots, 16);
    }

    /** Receives decided transactions once the decision is committed, to write their markers. */
    @FunctionalInterface
    interface Prepared {
        /** Called on a thread of the runtime; must not block. */
        void markersDue(TopicPartition shard, Txn txn);
    }

    /**
     * The result of a request.
     *
     * @param error NONE if successful
     * @param txn the resulting transaction, if known
     * @param needsProducerId whether to retry with a new producer id
     */
    record Answer(Errors error, Optional<Txn> txn, boolean needsProducerId) {}

    CoordinatorResult<Answer, CoordinatorRecord> init(
            String id, int timeoutMs, Caller caller, long freshId, long recoveredMs) {
        var txn = findNewest(id);
        long nowMs = time.milliseconds();
        return toResult(TxnMachine.initAfterRecovery(txn, timeoutMs, caller, freshId, recoveredMs, nowMs)
                .orElseGet(() -> TxnMachine.init(txn, id, timeoutMs, caller, freshId, nowMs)));
    }

    CoordinatorResult<Answer, CoordinatorRecord> add(
            String id, Caller caller, Set<TopicPartition> partitions, TransactionVersion version) {
        if (!version.supportsEpochBump()) {
            // A deposed coordinator can still answer without a commit, and only an epoch would fence the late batch.
            expected.forget(id);
        }
        var verdict = TxnMachine.add(txns.get(id), caller, partitions, version, time.milliseconds());
        if (!(verdict instanceof Verdict.Refuse)) {
            expected.granted(id, partitions);
        }
        if (verdict instanceof Verdict.Change(var next, var error)
                && !expected.of(id).isEmpty()) {
            var all = new HashSet<>(next.partitions());
            all.addAll(expected.of(id));
            return toResult(new Verdict.Change(next.withPartitions(all), error));
        }
        return toResult(verdict);
    }

    /**
     * Handles EndTxn. Aborts instead of committing a transaction that was open during a recovery, because the recovery
     * may have discarded some of its records. Ignores a recovery time in the future, which comes from a wrong clock.
     */
    CoordinatorResult<Answer, CoordinatorRecord> end(
            String id,
            Caller caller,
            TransactionResult result,
            TransactionVersion version,
            long freshId,
            long recoveredMs) {
        var txn = findNewest(id);
        long nowMs = time.milliseconds();
        var verdict = EndTxnRules.decide(txn, caller, result, version, freshId, nowMs);
        if (txn != null
                && verdict instanceof Verdict.Change(var next, var _)
                && next.state() == TransactionState.PREPARE_COMMIT
                && txn.startMs() < recoveredMs
                && recoveredMs <= nowMs) {
            return toResult(new Verdict.Change(TxnMachine.fenced(txn, nowMs), Errors.PRODUCER_FENCED));
        }
        return toResult(verdict);
    }

    /** Records that all markers of a transaction are written. Does nothing if its state has changed since. */
    CoordinatorResult<Answer, CoordinatorRecord> complete(Txn decided) {
        var txn = txns.get(decided.id());
        if (txn == null || !txn.equals(decided)) {
            return new CoordinatorResult<>(
                    List.of(), new Answer(Errors.INVALID_TXN_STATE, Optional.ofNullable(txn), false));
        }
        expected.expect(txn.id(), txn.partitions());
        return toResult(new Verdict.Change(TxnMachine.completed(txn, time.milliseconds()), Errors.NONE));
    }

    /** The state of a transactional id at a committed offset. */
    @Nullable
    Txn find(String id, long committedOffset) {
        var txn = txns.get(id, committedOffset);
        return txn == null ? null : granted(txn);
    }

    /** The latest state of a transactional id, including uncommitted changes. */
    @Nullable
    Txn findNewest(String id) {
        var txn = txns.get(id);
        return txn == null ? null : granted(txn);
    }

    /** A stored transaction without the partitions that were only expected. */
    private Txn granted(Txn stored) {
        if (stored.state() != TransactionState.ONGOING
                || expected.of(stored.id()).isEmpty()) {
            return stored;
        }
        var partitions = new HashSet<>(stored.partitions());
        partitions.removeAll(expected.of(stored.id()));
        return stored.withPartitions(partitions);
    }

    /** All transactional ids at a committed offset. */
    List<Txn> all(long committedOffset) {
        return txns.values(committedOffset).stream().map(this::granted).toList();
    }

    @Override
    public void onLoaded(CoordinatorMetadataImage image) {
        txns.values().stream().filter(Txn::preparing).forEach(txn -> prepared.markersDue(name, txn));
        long timeoutMs = settings.timeoutCheckInterval().toMillis();
        repeat("time-outs", timeoutMs, timeoutMs, this::timeOut);
        long expirationMs = settings.idExpirationCheckInterval().toMillis();
        repeat("expiry", Math.min(expirationMs, FIRST_EXPIRATION_MS), expirationMs, this::expire);
    }

    @Override
    public void replay(long offset, long producerId, short producerEpoch, CoordinatorRecord record) {
        TxnRecords.txn(record)
                .ifPresentOrElse(txn -> txns.put(txn.id(), txn), () -> txns.remove(TxnRecords.id(record)));
    }

    private CoordinatorResult<Answer, CoordinatorRecord> toResult(Verdict verdict) {
        return switch (verdict) {
            case Verdict.Change(var next, var error) ->
                new CoordinatorResult<>(
                        List.of(TxnRecords.of(next)),
                        new Answer(error, Optional.of(next), false),
                        onceCommitted(List.of(next)),
                        true);
            case Verdict.Keep(var txn) ->
                new CoordinatorResult<>(List.of(), new Answer(Errors.NONE, Optional.of(txn), false));
            case Verdict.Refuse(var error) ->
                new CoordinatorResult<>(List.of(), new Answer(error, Optional.empty(), false));
            case Verdict.NeedsProducerId() ->
                new CoordinatorResult<>(List.of(), new Answer(Errors.NONE, Optional.empty(), true));
        };
    }

    private CompletableFuture<Void> onceCommitted(List<Txn> changed) {
        var committed = new CompletableFuture<Void>();
        var _ = committed.thenRun(
                () -> changed.stream().filter(Txn::preparing).forEach(txn -> prepared.markersDue(name, txn)));
        return committed;
    }

    private CoordinatorResult<Void, CoordinatorRecord> timeOut(long nowMs) {
        expected.forgetIf(id -> {
            var txn = txns.get(id);
            return txn == null
                    || (txn.state() != TransactionState.ONGOING && nowMs - txn.updatedMs() > EXPECTED_IDLE_MS);
        });
        var fenced = txns.values().stream()
                .filter(txn -> txn.timedOut(nowMs))
                .map(txn -> TxnMachine.fenced(granted(txn), nowMs))
                .toList();
        return new CoordinatorResult<>(
                fenced.stream().map(TxnRecords::of).toList(), null, onceCommitted(fenced), true, false);
    }

    private CoordinatorResult<Void, CoordinatorRecord> expire(long nowMs) {
        long unusedMs = expiry.apply(settings.idExpiration()).toMillis();
        var tombstones = new ArrayList<CoordinatorRecord>();
        for (var txn : txns.values()) {
            if (tombstones.size() < EXPIRED_PER_RUN_MAX && txn.expired(nowMs, unusedMs)) {
                tombstones.add(TxnRecords.tombstone(txn.id()));
            }
        }
        return new CoordinatorResult<>(tombstones, false);
    }

    /** Schedules a periodic check while the shard is loaded. */
    private void repeat(
            String key, long firstMs, long everyMs, LongFunction<CoordinatorResult<Void, CoordinatorRecord>> check) {
        timer.schedule(key, firstMs, TimeUnit.MILLISECONDS, true, () -> {
            repeat(key, everyMs, everyMs, check);
            return check.apply(time.milliseconds());
        });
    }
}
