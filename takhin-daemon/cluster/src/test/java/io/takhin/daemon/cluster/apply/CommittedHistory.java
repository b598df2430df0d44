package io.takhin.daemon.cluster.apply;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.takhin.common.json.RecordJson;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.replica.BatchHeader;
import io.takhin.daemon.core.replica.DataGroupImage;
import io.takhin.daemon.core.replica.DataSnapshot;
import io.takhin.daemon.port.Records;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.ReadRequest;
import io.takhin.daemon.port.log.ReplicaLog;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What the first replica to get there made of the committed entries. All others have to agree, whenever they do the
 * same: it fails at once with an {@link AssertionError}, which the code under test does not catch.
 */
final class CommittedHistory {

    /** Producers from this id on write what nobody counts. */
    static final long UNCOUNTED = 1_000_000_000;

    private final Predicate<TopicId> deleted;
    private final Map<String, Map<Long, Object>> images = new HashMap<>();
    private final Map<String, Map<Long, ByteBuffer>> replies = new HashMap<>();
    private final Map<PartitionId, TreeMap<Long, byte[]>> batches = new HashMap<>();
    private final Map<Numbered, Long> offsets = new HashMap<>();

    /**
     * A batch as its producer numbers it.
     *
     * @param partition where it goes
     * @param producer the producer id of the batch
     * @param sequence its first record's sequence number
     */
    record Numbered(PartitionId partition, long producer, int sequence) {}

    /**
     * Ignores the records of {@code deleted} topics: a leader that lags may place one again for a moment, and its log
     * then begins anew.
     */
    CommittedHistory(Predicate<TopicId> deleted) {
        this.deleted = deleted;
    }

    /** A replica has this state after an entry. */
    void image(String group, long index, Object image) {
        var first = images.computeIfAbsent(group, _ -> new HashMap<>()).putIfAbsent(index, image);
        if (first != null && !first.equals(image)) {
            throw new AssertionError("replicas of " + group + " differ after entry " + index + ", where one has "
                    + difference(text(first), text(image)) + " and one " + difference(text(image), text(first)));
        }
    }

    private static String text(Object image) {
        var content = image instanceof DataGroupImage data
                ? DataSnapshot.of(data)
                : MetadataGroup.Content.of((MetadataImage) image);
        return new String(RecordJson.toBytes(content), StandardCharsets.UTF_8);
    }

    /** Some of a text from where it differs from another. */
    private static String difference(String text, String other) {
        int at = 0;
        while (at < Math.min(text.length(), other.length()) && text.charAt(at) == other.charAt(at)) {
            at++;
        }
        return "…" + text.substring(Math.max(0, at - 100), Math.min(text.length(), at + 100)) + "…";
    }

    /** A replica answers an entry so. */
    void reply(String group, long index, byte[] reply) {
        var first = replies.computeIfAbsent(group, _ -> new HashMap<>()).putIfAbsent(index, ByteBuffer.wrap(reply));
        check(
                first == null || first.equals(ByteBuffer.wrap(reply)),
                "replicas of " + group + " answer entry " + index + " differently");
    }

    /** A replica has a batch at an offset. */
    void written(PartitionId partition, BatchHeader header, long offset, byte[] bytes) {
        if (deleted.test(partition.topicId())) {
            return;
        }
        var first = batches.computeIfAbsent(partition, _ -> new TreeMap<>()).putIfAbsent(offset, bytes);
        check(
                first == null || Arrays.equals(first, bytes),
                "replicas of partition " + partition + " have different records at offset " + offset);
        if (header.producerId() >= 0 && header.producerId() < UNCOUNTED) {
            var numbered = new Numbered(partition, header.producerId(), header.baseSequence());
            var before = offsets.putIfAbsent(numbered, offset);
            check(before == null || before == offset, numbered + " is at offsets " + before + " and " + offset);
        }
    }

    /** Where a batch is, null if it is nowhere. */
    @Nullable
    Long offsetOf(Numbered batch) {
        return offsets.get(batch);
    }

    /** Fails unless a log has every batch from its start to its end. */
    void complete(PartitionId partition, ReplicaLog log) {
        var expected = batches.getOrDefault(partition, new TreeMap<>());
        expected.subMap(log.startOffset(), log.endOffset()).forEach((offset, bytes) -> {
            var found = assertDoesNotThrow(() -> LargeBatch.start(
                    Records.done(log.read(new ReadRequest(offset, 1, true, Isolation.READ_UNCOMMITTED)))
                            .records()));
            check(
                    found.equals(ByteBuffer.wrap(bytes)),
                    "partition " + partition + " has no records at offset " + offset);
        });
    }

    static void check(boolean holds, String otherwise) {
        if (!holds) {
            throw new AssertionError(otherwise);
        }
    }
}
