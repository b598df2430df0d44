package io.takhin.daemon.storage;

import io.takhin.common.model.PartitionId;
import io.takhin.common.record.Expirations;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.replica.AppendOrigin;
import io.takhin.daemon.core.replica.LogOwner;
import io.takhin.daemon.core.replica.LostOffsets;
import io.takhin.daemon.core.replica.OffsetRange;
import io.takhin.daemon.port.log.ActiveProducer;
import io.takhin.daemon.port.log.CopiedBatches;
import io.takhin.daemon.port.log.DamagedLogException;
import io.takhin.daemon.port.log.LogDigest;
import io.takhin.daemon.port.log.LogSummary;
import io.takhin.daemon.port.log.OffsetAt;
import io.takhin.daemon.port.log.OffsetQuery;
import io.takhin.daemon.port.log.ReadRequest;
import io.takhin.daemon.port.log.ReadResult;
import io.takhin.daemon.port.log.ReplicaLog;
import io.takhin.daemon.storage.log.Log;
import io.takhin.daemon.storage.log.LogView;
import io.takhin.daemon.storage.log.Summaries;
import io.takhin.daemon.storage.repair.LostBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;

/**
 * The log of a partition as the rest of the node sees it. While the log rests (is closed), this class answers from the
 * log's summary if it can, and opens the log otherwise. Thread-safe as {@link ReplicaLog} describes.
 */
record LazyLog(LogSlot slot) implements ReplicaLog {

    @FunctionalInterface
    private interface Change {
        void on(Log log) throws IOException;
    }

    /** Makes a change, unless the offsets of a resting log show that it would change nothing. */
    private void change(Predicate<OffsetRange> needless, Change change) throws IOException {
        if (!slot.rests() || !needless.test(slot.offsets())) {
            var _ = slot.use(log -> {
                change.on(log);
                return log;
            });
        }
    }

    /** Answers from the open log or its summary, without keeping the log open; empty if the log can't be opened. */
    private <T> Optional<T> peek(Function<LogView, T> ofLog, Function<LogSummary, T> ofSummary) {
        var known =
                slot.ifOpen().map(Log::view).map(ofLog).or(() -> slot.summary().map(ofSummary));
        try {
            return known.isPresent() || slot.damage().isPresent()
                    ? known
                    : Optional.of(ofLog.apply(slot.visit(Log::view)));
        } catch (IOException e) {
            // The log was deleted, or its damage has been reported.
            return Optional.empty();
        }
    }

    @Override
    public PartitionId id() {
        return slot.id();
    }

    @Override
    public Outcome<ReadResult> read(ReadRequest request) throws IOException {
        try {
            // Consumers that wait at the end don't keep the log open.
            var known = peek(
                            view -> view.readWithoutFiles(request),
                            log -> Summaries.read(log.offsets(), log.stableOffset(), request))
                    .flatMap(Function.identity());
            return known.isPresent() && !slot.isRemoved()
                    ? known.get()
                    : slot.use(log -> {
                        if (request.holdsExpirations()) {
                            var _ = log.holdExpirations();
                        }
                        return slot.store().reads().read(log, request);
                    });
        } catch (IOException e) {
            // Damage has been reported, and clients try again.
            return slot.isRemoved()
                    ? Outcome.reject(Rejection.Reason.UNKNOWN_PARTITION, "the topic was deleted")
                    : Outcome.reject(
                            Rejection.Reason.STORAGE_FAILED,
                            Objects.requireNonNullElse(e.getMessage(), "the log was closed; try again"));
        }
    }

    @Override
    public Optional<Outcome<ReadResult>> readAtOnce(ReadRequest request) {
        if (slot.isRemoved() || request.holdsExpirations()) {
            return Optional.empty();
        }
        return slot.ifOpen().flatMap(log -> slot.store().reads().readAtOnce(log, request));
    }

    @Override
    public OffsetAt offsetAt(OffsetQuery query) throws IOException {
        var known = slot.summary().flatMap(summary -> Summaries.offsetAt(summary, query));
        return known.isPresent() ? known.get() : slot.visit(log -> log.read(view -> view.offsetAt(query)));
    }

    @Override
    public List<ActiveProducer> producers() throws IOException {
        return slot.summary().filter(summary -> !summary.hasProducers()).isPresent()
                ? List.of()
                : slot.visit(Log::view).producers();
    }

    @Override
    public long retentionPoint(long nowMs) {
        var config = slot.config();
        try {
            if (slot.summary()
                    .filter(log -> !Summaries.isDeletable(log.oldest(), log.sizeBytes(), config, nowMs))
                    .isEmpty()) {
                var view = slot.visit(Log::view);
                return view.manifest().retentionPoint(config, nowMs, view.highWatermark());
            }
        } catch (IOException e) {
            // The log was deleted, or its damage has been reported.
        }
        return startOffset();
    }

    @Override
    public void flush() throws IOException {
        var store = slot.store();
        change(_ -> true, log -> {
            if (store.options().syncedOffsets() == null) {
                log.commit();
            } else {
                log.syncTail();
                store.synced().note(id(), log::synced);
            }
        });
        store.synced().sync();
    }

    @Override
    public void advanceHighWatermark(long offset) throws IOException {
        change(log -> offset <= log.endOffset(), log -> log.advanceHighWatermark(offset));
    }

    @Override
    public Outcome<Validated> validate(ByteBuffer batches, AppendOrigin origin) {
        var broken = slot.damage().filter(_ -> slot.ifOpen().isEmpty());
        return broken.isPresent()
                ? Outcome.reject(Rejection.Reason.STORAGE_FAILED, broken.get())
                : slot.store()
                        .validator()
                        .validate(
                                new TopicPartition(slot.topic().name(), id().partition()),
                                slot.config(),
                                batches,
                                origin);
    }

    @Override
    public void appendCommitted(ByteBuffer stamped) throws IOException {
        change(_ -> false, log -> log.append(stamped, true));
    }

    @Override
    public void appendCopied(CopiedBatches batches) throws IOException {
        change(_ -> false, log -> log.appendCopied(batches));
    }

    @Override
    public void appendHidden(ByteBuffer stamped) throws IOException {
        change(_ -> false, log -> {
            log.append(stamped, false);
            // A kill must lose nothing, whatever the flush policy.
            if (!log.hasRecoverableTail()
                    || log.manifest().endOffset() - log.synced().endOffset() >= log.config().flushInterval) {
                flush();
            }
        });
    }

    @Override
    public void trimTo(long startOffset) throws IOException {
        change(log -> startOffset <= log.startOffset(), log -> log.trimTo(startOffset));
    }

    @Override
    public void revertTo(long endOffset) throws IOException {

        change(log -> endOffset >= log.endOffset(), log -> log.revertTo(endOffset, owner()));
    }

    @Override
    public void skipTo(long offset) throws IOException {
        change(log -> offset <= log.endOffset(), log -> log.skipTo(offset));
    }

    @Override
    public void resetTo(long offset) throws IOException {
        change(_ -> false, log -> log.resetTo(offset, owner()));
    }

    @Override
    public void restartCopy(long offset) throws IOException {
        change(_ -> false, log -> slot.store().fates().restartCopy(log, offset));
    }

    @Override
    public LogOwner owner() {
        return slot.owner();
    }

    @Override
    public void inspect() throws IOException {
        slot.check(false);
        if (slot.ifOpen().isPresent()) {
            var _ = slot.visit(log -> {
                log.inspect();
                return log;
            });
        }
        var damage = damage();
        if (damage.isPresent()) {
            throw new DamagedLogException(damage.get());
        }
    }

    @Override
    public Optional<LogDigest> digest(LogDigest.Range range, BooleanSupplier abandoned) throws IOException {
        boolean compacted =
                isCompacted() || (hasGaps() && slot.visit(Log::manifest).cleanedOffset() > 0);
        return slot.store().hasher().digest(this, compacted, range, abandoned);
    }

    @Override
    public boolean has(LostOffsets lost) throws IOException {
        return !lost.ranges().isEmpty() && slot.visit(log -> log.read(view -> LostBatches.anyIn(view, lost)));
    }

    @Override
    public Optional<String> damage() {
        return slot.damage();
    }

    private boolean hasGaps() {
        return peek(view -> view.manifest().hasGaps(), LogSummary::hasGaps).orElse(true);
    }

    @Override
    public boolean isCompacted() {
        return slot.config().compact;
    }

    @Override
    public Expirations holdExpirations() throws IOException {
        return slot.use(Log::holdExpirations);
    }

    @Override
    public long startOffset() {
        return slot.offsets().startOffset();
    }

    @Override
    public long endOffset() {
        return slot.offsets().endOffset();
    }

    @Override
    public long highWatermark() {
        return slot.highWatermark();
    }

    @Override
    public boolean isAtTail(long offset) {
        return offset >= highWatermark()
                || slot.ifOpen()
                        .flatMap(log -> log.manifest().active())
                        .filter(active ->
                                active.isAtTail(offset, slot.store().time().milliseconds()))
                        .isPresent();
    }

    @Override
    public long lastStableOffset() {
        return peek(LogView::stableOffset, LogSummary::stableOffset).orElseGet(this::startOffset);
    }

    @Override
    public long sizeBytes() {
        return peek(view -> view.manifest().sizeBytes(), LogSummary::sizeBytes).orElse(0L);
    }
}
