package io.takhin.daemon.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.LostOffsets;
import io.takhin.daemon.core.replica.OffsetRange;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.LogLoss;
import io.takhin.daemon.port.log.ReadRequest;
import io.takhin.daemon.port.log.ReadResult;
import io.takhin.daemon.port.log.ReplicaLog;
import java.io.IOException;
import java.util.List;

/**
 * Compares a salvaged log with its model.
 *
 * @param losses what the dry runs have named; the last one was completed, and the others were interrupted
 */
record SalvageOracle(ReplicaLog log, ModelLog model, List<LogLoss> losses) {

    /**
     * Returns the model of what is left.
     *
     * @param mayMislead whether a valid prefix, which no manifest confirms, may differ from the model
     */
    ModelLog check(boolean mayMislead) throws IOException {
        long start = log.startOffset();
        long end = log.endOffset();
        var found = read(log);
        var wrong = found.items(start, end).stream()
                .filter(item -> !model.has(item) && !(item.isMarker() && isLost(item)))
                .toList();
        long unverified = losses.stream().mapToLong(LogLoss::unverifiedOffsets).sum();
        assertTrue(wrong.size() <= (mayMislead ? unverified : 0), () -> "a salvage has added " + wrong.getFirst());
        if (!mayMislead || unverified == 0) {
            model.items(start, end).forEach(item -> checkRecord(item, found));
        }
        return found;
    }

    /** With intact segments, no record may be discarded. */
    void checkNoRecordLost() {
        for (var item : model.items(log.startOffset(), log.endOffset())) {
            assertFalse(
                    isLost(item) && !(log.isCompacted() && model.isObsolete(item)),
                    () -> "intact segments have lost " + item);
        }
    }

    /** An intact replica that discards the same offsets must have the same records with the same outcomes. */
    void checkOtherReplica(TopicState topic, ModelLog salvaged) throws IOException {
        long start = log.startOffset();
        long end = log.endOffset();
        var lost = LostOffsets.NONE.plus(losses.getLast().lost(), new OffsetRange(start, end));
        var node = new SimulatedNode(0);
        node.newStore();
        node.store().open("test", List.of(topic), (_, _) -> {});
        var other = node.store().replica(log.id()).orElseThrow();
        other.appendCommitted(ModelBatch.join(model.batches(0, end)));
        other.skipTo(end);
        other.trimTo(start);
        if (other.has(lost)) {
            node.store().discard(log.id(), lost);
        }
        assertFalse(other.has(lost) || log.has(lost), "a replica still has lost offsets");
        var found = read(other);
        for (var item : found.items(start, end)) {
            assertTrue(
                    salvaged.has(item) || log.isCompacted() || isFiller(item),
                    () -> "only the other replica has " + item);
        }
        for (var item : salvaged.items(start, end)) {
            assertTrue(found.has(item) || isFiller(item), () -> "only the salvaged replica has " + item);
            assertEquals(salvaged.outcome(item, end), found.outcome(item, end), () -> "the other outcome of " + item);
        }
    }

    private static boolean isFiller(ModelBatch.Item item) {
        return item.isMarker() && item.timestampMs() == 0;
    }

    static ModelLog read(ReplicaLog replica) throws IOException {
        var found = new ModelLog(replica.startOffset(), List.of());
        while (found.endOffset() < replica.endOffset()) {
            var outcome = replica.read(new ReadRequest(found.endOffset(), 1 << 20, true, Isolation.READ_UNCOMMITTED));
            if (!(outcome instanceof Outcome.Done<ReadResult>(var result))) {
                throw new IOException("after a salvage: " + outcome);
            }
            LogOracle.batches(result).forEach(found::add);
        }
        return found;
    }

    private void checkRecord(ModelBatch.Item item, ModelLog found) {
        if (!found.has(item)) {
            assertTrue(
                    isLost(item) || (log.isCompacted() && model.isObsolete(item)),
                    () -> "the dry run has not named " + item);
            return;
        }
        var last = losses.getLast();
        assertTrue(
                !names(last, item) || item.isMarker() || last.lost().size() == LogLoss.RANGES_MAX,
                () -> "a salvage has not lost " + item);
        var outcome = found.outcome(item, log.endOffset());
        assertEquals(model.outcome(item, log.endOffset()), outcome, () -> "after a salvage, the outcome of " + item);
    }

    private boolean isLost(ModelBatch.Item item) {
        return losses.stream().anyMatch(loss -> names(loss, item));
    }

    private static boolean names(LogLoss loss, ModelBatch.Item item) {
        return loss.lost().stream()
                .anyMatch(range -> range.startOffset() <= item.offset() && item.offset() < range.endOffset());
    }
}
