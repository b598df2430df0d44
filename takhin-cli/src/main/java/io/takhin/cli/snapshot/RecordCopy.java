package io.takhin.cli.snapshot;

import io.takhin.cli.output.Text;
import io.takhin.cli.progress.ProgressBar;
import io.takhin.common.admin.stream.ConsumeRequest;
import io.takhin.common.admin.stream.Frame;
import io.takhin.common.admin.topic.TopicDefinition;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.model.OffsetSpec;
import io.takhin.common.record.BatchFormat;
import io.takhin.common.snapshot.SnapshotHeader;
import io.takhin.common.snapshot.SnapshotWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;

/**
 * Copies the records of a header's ranges into a snapshot, stream after stream. Memory depends on the number of
 * partitions and not on their size.
 */
final class RecordCopy {

    private final SnapshotSource source;
    private final SnapshotWriter writer;
    private final ProgressBar bar;
    private final SnapshotHeader header;
    private final Map<Key, Integer> indexes = new HashMap<>();

    /** The first missing offset of each range. */
    private final long[] next;

    private final long total;

    private record Key(String topic, int partition) {}

    /**
     * Creates a copy that starts at given offsets.
     *
     * @param next the first missing offset of each range
     */
    RecordCopy(SnapshotSource source, SnapshotWriter writer, ProgressBar bar, SnapshotHeader header, List<Long> next) {
        this.source = source;
        this.writer = writer;
        this.bar = bar;
        this.header = header;
        this.next = next.stream().mapToLong(Long::longValue).toArray();
        this.total = source.sizeBytes();
        for (int i = 0; i < header.ranges().size(); i++) {
            indexes.put(
                    new Key(
                            header.ranges().get(i).topic(),
                            header.ranges().get(i).partition()),
                    i);
        }
    }

    /** Copies all records up to the ends of the ranges. The caller finishes the snapshot. */
    void run() throws IOException {
        var missing = missing();
        var topics = header.topics().stream()
                .filter(topic -> missing.containsKey(topic.name()))
                .toList();
        for (int from = 0; from < topics.size(); from += SnapshotSource.STREAM_TOPICS_MAX) {
            copyExisting(topics.subList(from, Math.min(from + SnapshotSource.STREAM_TOPICS_MAX, topics.size())));
        }
        bar.end(() -> "saved " + Text.decimalBytes(writer.bytes()), false);
    }

    /** The ranges that are not complete, by topic. */
    private Map<String, List<Integer>> missing() {
        var missing = new HashMap<String, List<Integer>>();
        for (int i = 0; i < next.length; i++) {
            if (next[i] < header.ranges().get(i).end()) {
                missing.computeIfAbsent(header.ranges().get(i).topic(), _ -> new ArrayList<>())
                        .add(i);
            }
        }
        return missing;
    }

    /** Copies topics. Those that are deleted meanwhile end with the records copied so far. */
    private void copyExisting(List<TopicDefinition> topics) throws IOException {
        var existing = source.existing(topics);
        while (!existing.isEmpty()) {
            try {
                copy(existing);
                return;
            } catch (TakhinException e) {
                var left = source.existing(existing);
                if (e.error().code() != ErrorCode.NOT_FOUND || left.size() == existing.size()) {
                    throw e;
                }
                existing = left;
            }
        }
    }

    private void copy(List<TopicDefinition> topics) throws IOException {
        var missing = missing();
        var whole = new ArrayList<String>();
        for (var topic : topics) {
            var indexesOfTopic = missing.getOrDefault(topic.name(), List.of());
            if (indexesOfTopic.stream()
                    .allMatch(i -> next[i] == header.ranges().get(i).start())) {
                whole.add(topic.name());
                continue;
            }
            // An earlier attempt was interrupted within this topic.
            for (int i : indexesOfTopic) {
                var partitions = List.of(header.ranges().get(i).partition());
                copy(List.of(topic.name()), partitions, OffsetSpec.parse(Long.toString(next[i])));
            }
        }
        if (!whole.isEmpty()) {
            copy(whole, List.of(), OffsetSpec.START);
        }
    }

    private void copy(List<String> topics, List<Integer> partitions, OffsetSpec from) throws IOException {
        var request = new ConsumeRequest(topics, partitions, from, OffsetSpec.END, false, false);
        try (var stream = source.records(request)) {
            var opened = stream.opened().ranges();
            for (var read = stream.next(source.left()); read.isPresent(); read = stream.next(source.left())) {
                var range = opened.get(read.get().partition());
                var index = indexes.get(new Key(range.topic(), range.partition()));
                // Partitions added after the snapshot was started have no range.
                if (index != null) {
                    write(index, read.get().batches());
                }
            }
        }
    }

    private void write(int index, ByteBuffer read) throws IOException {
        var batches = until(index, read);
        if (batches.hasRemaining()) {
            writer.write(index, new Frame.Batches(0, index, batches));
            bar.atBytes("saved", writer.bytes(), total);
        }
    }

    /**
     * The batches before the end of their range, which excludes records appended after the snapshot was started.
     * Verifies their checksums, because a restore would refuse the whole snapshot.
     */
    private ByteBuffer until(int index, ByteBuffer batches) {
        var range = header.ranges().get(index);
        int at = batches.position();
        while (at < batches.limit() && batches.getLong(at) < range.end()) {
            int size = (int) BatchFormat.sizeAt(batches, at);
            var crc = new CRC32C();
            crc.update(batches.slice(at + BatchFormat.ATTRIBUTES, size - BatchFormat.ATTRIBUTES));
            if ((int) crc.getValue() != batches.getInt(at + BatchFormat.CRC)) {
                throw TakhinException.of(
                        ErrorCode.BAD_DATA,
                        "checksum mismatch in " + range.topic() + "-" + range.partition() + " at offset "
                                + batches.getLong(at));
            }
            next[index] = batches.getLong(at) + batches.getInt(at + BatchFormat.LAST_OFFSET_DELTA) + 1;
            at += size;
        }
        return batches.duplicate().limit(at);
    }
}
