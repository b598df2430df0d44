package io.takhin.daemon.storage.segment;

import io.takhin.common.config.Limit;
import io.takhin.common.record.BatchFormat;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashSet;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.pcollections.TreePMap;

/**
 * The transactional producers at some offset of a log. Those with an open transaction determine the last stable offset.
 * The others are remembered for a while, so that a repeated or outdated marker is recognized. Immutable.
 *
 * @param open the producers with an open transaction, by its first offset
 * @param idle the others, by the offset of their last marker
 */
public record Transactions(PMap<Long, Producer> byId, TreePMap<Long, Producer> open, TreePMap<Long, Producer> idle) {

    /** No producers. */
    public static final Transactions NONE = new Transactions(HashTreePMap.empty(), TreePMap.empty(), TreePMap.empty());

    /**
     * The data group still knows the epochs of the producers that are dropped here, and fences them by those epochs.
     */
    @Limit(
            of = "Producers of a partition whose last transaction marker is remembered",
            value = "the oldest are forgotten; they are still fenced by their producer epoch")
    private static final int IDLE_MAX = 1024;

    /**
     * A transactional producer.
     *
     * @param offset the first offset of its open transaction, or else the offset of its last marker
     * @param timestampMs the timestamp of its last batch, in ms since the epoch; -1 if unknown
     * @param coordinatorEpoch the coordinator epoch of its last marker; -1 if unknown
     */
    public record Producer(long id, short epoch, boolean isOpen, long offset, long timestampMs, int coordinatorEpoch) {}

    /** The state after a batch, and the transaction that the batch has ended. */
    record Step(Transactions next, Optional<EndedTransaction> ended) {}

    /** The state with these producers; a later one replaces an earlier one with the same id. */
    public static Transactions of(Collection<Producer> producers) {
        var all = NONE;
        for (var producer : producers) {
            all = all.with(producer);
        }
        return all;
    }

    /** A copy with only the producers that pass a test. */
    public Transactions retain(Predicate<Producer> test) {
        var kept = this;
        for (var producer : byId.values()) {
            kept = test.test(producer) ? kept : kept.without(producer);
        }
        return kept;
    }

    /** Whether a producer has an open transaction. */
    public boolean isOpen(long producerId) {
        var producer = byId.get(producerId);
        return producer != null && producer.isOpen;
    }

    /** The last stable offset of a log that ends at an offset. */
    public long stableOffset(long endOffset) {
        return open.isEmpty() ? endOffset : open.firstKey();
    }

    /** The state after the batch from index 0 to the limit of a buffer. */
    public Transactions plus(ByteBuffer batch) {
        return after(batch).next;
    }

    /** The transaction that a batch would end. */
    public Optional<EndedTransaction> endedBy(ByteBuffer batch) {
        return after(batch).ended;
    }

    /** Applies the batch at index 0 of a buffer. Its header is enough, unless it is a control batch. */
    Step after(ByteBuffer batch) {
        short attributes = batch.getShort(BatchFormat.ATTRIBUTES);
        long id = batch.getLong(BatchFormat.PRODUCER_ID);
        if ((attributes & BatchFormat.TRANSACTIONAL) == 0 || id < 0) {
            return new Step(this, Optional.empty());
        }
        long offset = batch.getLong(0);
        short epoch = batch.getShort(BatchFormat.PRODUCER_EPOCH);
        long timestampMs = batch.getLong(BatchFormat.MAX_TIMESTAMP);
        var known = Optional.ofNullable(byId.get(id));
        var begun = known.filter(Producer::isOpen);
        if ((attributes & BatchFormat.CONTROL) == 0) {
            long first = begun.map(Producer::offset).orElse(offset);
            int coordinatorEpoch = known.map(Producer::coordinatorEpoch).orElse(-1);
            return new Step(
                    with(new Producer(id, epoch, true, first, timestampMs, coordinatorEpoch)), Optional.empty());
        }
        var marker = marker(batch);
        if (marker == null) {
            return new Step(this, Optional.empty());
        }
        var next = with(new Producer(id, epoch, false, offset, timestampMs, marker.coordinatorEpoch()));
        boolean aborted = marker.controlType() == ControlRecordType.ABORT;
        return new Step(
                next,
                begun.map(producer -> new EndedTransaction(
                        id, producer.epoch, producer.offset, offset, next.stableOffset(offset + 1), aborted)));
    }

    /**
     * The marker in a control batch; null if the batch is empty or malformed. Such a batch is already committed, so
     * every replica has to store it.
     */
    private static @Nullable EndTransactionMarker marker(ByteBuffer batch) {
        try (var records = BatchBytes.parse(batch).streamingIterator(BufferSupplier.NO_CACHING)) {
            return records.hasNext() ? EndTransactionMarker.deserialize(records.next()) : null;
        } catch (RuntimeException e) {
            return null;
        }
    }

    private Transactions with(Producer producer) {
        var others = without(byId.get(producer.id));
        if (!producer.isOpen && others.idle.size() >= IDLE_MAX) {
            others = others.without(others.idle.firstEntry().getValue());
        }
        return new Transactions(
                others.byId.plus(producer.id, producer),
                producer.isOpen ? others.open.plus(producer.offset, producer) : others.open,
                producer.isOpen ? others.idle : others.idle.plus(producer.offset, producer));
    }

    private Transactions without(@Nullable Producer producer) {
        return producer == null
                ? this
                : new Transactions(byId.minus(producer.id), open.minus(producer.offset), idle.minus(producer.offset));
    }

    void write(DataOutput out) throws IOException {
        out.writeInt(byId.size());
        for (var producer :
                Stream.concat(open.values().stream(), idle.values().stream()).toList()) {
            out.writeLong(producer.id);
            out.writeShort(producer.epoch);
            out.writeBoolean(producer.isOpen);
            out.writeLong(producer.offset);
            out.writeLong(producer.timestampMs);
            out.writeInt(producer.coordinatorEpoch);
        }
    }

    /** Reads a state. Producers that are unchanged from {@code earlier} share its memory. */
    static Transactions read(ByteBuffer in, Transactions earlier) {
        var producers = new HashSet<Producer>();
        for (int left = in.getInt(); left > 0; left--) {
            producers.add(
                    new Producer(in.getLong(), in.getShort(), in.get() != 0, in.getLong(), in.getLong(), in.getInt()));
        }
        var all = earlier.retain(producers::contains);
        for (var producer : producers) {
            all = all.byId.containsKey(producer.id) ? all : all.with(producer);
        }
        return all;
    }
}
