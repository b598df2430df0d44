package io.takhin.daemon.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.OffsetAt;
import io.takhin.daemon.port.log.OffsetQuery;
import io.takhin.daemon.port.log.ReadRequest;
import io.takhin.daemon.port.log.ReadResult;
import io.takhin.daemon.port.log.ReplicaLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.function.Consumer;

/**
 * Compares all that a log answers with its model. A request may fail, but an answer is never wrong, even if the log is
 * damaged.
 *
 * @param salvaged whether the log may remember epochs and transactions of records that the model no longer has
 * @param onFailure gets the reason of each failed request
 */
record LogOracle(ReplicaLog log, ModelLog model, boolean salvaged, Random random, Consumer<String> onFailure) {

    void check() throws IOException {
        if (log.damage().isPresent()) {
            // A later fault may have brought its files back, which the next request finds out.
            var _ = lookUp(new OffsetQuery.Earliest());
        }
        long start = log.startOffset();
        long end = log.highWatermark();
        // These come first, because a resting log answers them from the partition table.
        long stable = log.lastStableOffset();
        boolean wasIntact = log.damage().isEmpty();
        checkEpochs(start, end);
        if (wasIntact && log.damage().isEmpty()) {
            checkStable(stable);
            lookUp(new OffsetQuery.Latest(Isolation.READ_COMMITTED)).ifPresent(found -> checkStable(found.offset()));
        }
        var found = scan(end, Isolation.READ_UNCOMMITTED);
        var _ = scan(log.lastStableOffset(), Isolation.READ_COMMITTED);
        if (!log.isCompacted()) {
            checkTimes(List.copyOf(model.items(start, end)));
        } else if (found.isPresent()) {
            checkTimes(found.get());
            if (end == model.endOffset()) {
                assertEquals(model.newest(model.items(start, end)), model.newest(found.get()), "the newest values");
            }
        }
    }

    /** A transaction whose records are all trimmed may still hold it back. */
    void checkStable(long stable) {
        long end = log.highWatermark();
        long min = Math.max(log.startOffset(), salvaged ? 0 : model.stableOffset(0, end));
        long max = log.isCompacted() && end < model.endOffset() ? end : model.stableOffset(log.startOffset(), end);
        assertTrue(min <= stable && stable <= max, "last stable offset " + stable + " is not in " + min + " to " + max);
    }

    /** Reads up to an offset, and continues after failures. Returns the records if there was none. */
    private Optional<List<ModelBatch.Item>> scan(long end, Isolation isolation) throws IOException {
        var all = new ArrayList<ModelBatch.Item>();
        boolean complete = true;
        for (long offset = log.startOffset(); offset < end; ) {
            var outcome = log.read(new ReadRequest(offset, 1 << random.nextInt(6, 19), true, isolation));
            if (outcome instanceof Outcome.Done<ReadResult>(var result)) {
                if (result.records().sizeBytes() == 0 && end < result.highWatermark()) {
                    // Only a gap may be left before the last stable offset.
                    for (var batch : model.batches(offset, end)) {
                        model.items(Math.max(offset, batch.baseOffset()), batch.endOffset())
                                .forEach(this::checkAbsent);
                    }
                    break;
                }
                var batches = batches(result);
                var items = checkRecords(offset, batches);
                if (isolation == Isolation.READ_COMMITTED) {
                    checkAborted(items, result);
                }
                all.addAll(items);
                offset = batches.getLast().endOffset();
            } else {
                onFailure.accept(outcome.toString());
                complete = false;
                offset += 1 + random.nextLong(1 + (end - offset) / 2);
            }
        }
        return complete ? Optional.of(all) : Optional.empty();
    }

    static List<ModelBatch> batches(ReadResult result) throws IOException {
        var bytes = ByteBuffer.allocate(result.records().sizeBytes());
        result.records().read(bytes, 0);
        var batches = ModelBatch.parse(bytes.flip());
        assertFalse(batches.isEmpty(), "a read before the end has no batch");
        return batches;
    }

    private List<ModelBatch.Item> checkRecords(long offset, List<ModelBatch> batches) {
        var items = new ArrayList<ModelBatch.Item>();
        long next = offset;
        for (var batch : batches) {
            assertTrue(batch.endOffset() > next, "a read goes backwards");
            for (var item : batch.items()) {
                if (item.offset() >= offset) {
                    assertTrue(item.offset() >= next && model.has(item), () -> "wrong: " + item);
                    assertEquals(model.batchAt(item.offset()).epoch(), batch.epoch(), "the epoch of a batch");
                    items.add(item);
                }
            }
            for (var item : model.items(next, batch.endOffset())) {
                if (!batch.items().contains(item)) {
                    checkAbsent(item);
                }
            }
            next = batch.endOffset();
        }
        return items;
    }

    private void checkAbsent(ModelBatch.Item item) {
        assertTrue(log.isCompacted() && model.isObsolete(item), () -> "missing: " + item);
    }

    /** Filters the records as Kafka's consumer does. */
    private void checkAborted(List<ModelBatch.Item> items, ReadResult result) {
        var pending = new PriorityQueue<>(Comparator.comparingLong(ReadResult.AbortedTxn::firstOffset));
        pending.addAll(result.aborted());
        var aborting = new HashSet<Long>();
        for (var item : items) {
            while (!pending.isEmpty() && pending.peek().firstOffset() <= item.offset()) {
                aborting.add(pending.remove().producerId());
            }
            if (item.kind() == ModelBatch.Kind.ABORT) {
                aborting.remove(item.producerId());
            } else if (item.kind() == ModelBatch.Kind.TRANSACTIONAL) {
                assertEquals(
                        model.outcome(item, result.highWatermark()),
                        aborting.contains(item.producerId()) ? ModelBatch.Kind.ABORT : ModelBatch.Kind.COMMIT,
                        () -> "read_committed of " + item);
            }
        }
    }

    private void checkTimes(List<ModelBatch.Item> items) {
        long largest =
                items.stream().mapToLong(ModelBatch.Item::timestampMs).max().orElse(0);
        expect(first(items, largest), new OffsetQuery.MaxTimestamp(Isolation.READ_UNCOMMITTED));
        for (int n = 0; n < Math.min(4, items.size()); n++) {
            long timestampMs = items.get(random.nextInt(items.size())).timestampMs() + random.nextInt(2);
            expect(first(items, timestampMs), new OffsetQuery.AtTime(timestampMs));
        }
    }

    private OffsetAt first(List<ModelBatch.Item> items, long timestampMs) {
        return items.stream()
                .filter(item -> item.timestampMs() >= timestampMs)
                .findFirst()
                .map(item -> new OffsetAt(
                        item.offset(),
                        item.timestampMs(),
                        model.batchAt(item.offset()).epoch()))
                .orElse(OffsetAt.NONE);
    }

    private void checkEpochs(long start, long end) {
        var batches = model.batches(start, end);
        // An offset in a gap has no epoch on which replicas agree.
        if (salvaged || batches.isEmpty() || batches.getFirst().baseOffset() > start) {
            return;
        }
        int latest = batches.getLast().epoch();
        expect(new OffsetAt(start, -1, batches.getFirst().epoch()), new OffsetQuery.Earliest());
        expect(new OffsetAt(end, -1, latest), new OffsetQuery.Latest(Isolation.READ_UNCOMMITTED));
        expect(OffsetAt.NONE, new OffsetQuery.EndOfEpoch(latest + 1));
        for (int epoch : List.of(latest, random.nextInt(latest + 1), random.nextInt(latest + 1))) {
            int count = (int)
                    batches.stream().filter(batch -> batch.epoch() <= epoch).count();
            long offset = count == batches.size()
                    ? end
                    : Math.max(start, batches.get(count).baseOffset());
            expect(
                    new OffsetAt(
                            offset,
                            -1,
                            count == 0 ? epoch : batches.get(count - 1).epoch()),
                    new OffsetQuery.EndOfEpoch(epoch));
        }
    }

    private void expect(OffsetAt expected, OffsetQuery query) {
        lookUp(query).ifPresent(found -> assertEquals(expected, found, query::toString));
    }

    private Optional<OffsetAt> lookUp(OffsetQuery query) {
        try {
            return Optional.of(log.offsetAt(query));
        } catch (IOException e) {
            onFailure.accept(e.toString());
            return Optional.empty();
        }
    }
}
