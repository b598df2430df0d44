package io.takhin.daemon.admin.stream;

import io.takhin.common.admin.stream.ConsumeMessage;
import io.takhin.common.admin.stream.ConsumeRequest;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.model.OffsetSpec;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.admin.Call;
import io.takhin.daemon.admin.Offsets;
import io.takhin.daemon.admin.TopicSummaries;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.port.Partitions;
import io.takhin.daemon.port.log.Isolation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Determines where a consume stream starts and ends in each partition. */
record Ranges(Partitions backend, ConsumeRequest request, Call call) {

    /**
     * Creates a cursor for each requested partition, ordered by topic and partition, and the description for the
     * client.
     */
    Pinned of(List<TopicState> topics) {
        var continued = request.ranges();
        if (continued != null) {
            return continued(
                    Stream.concat(continued.stream(), added(continued, topics)).toList(), topics);
        }
        var isolation = isolation(request.readCommitted());
        var ids = new ArrayList<PartitionId>();
        var owners = new ArrayList<TopicState>();
        for (var topic : topics) {
            for (int number : TopicSummaries.partitions(topic, request.partitions())) {
                ids.add(topic.partition(number));
                owners.add(topic);
            }
        }
        var offsets = new Offsets(backend);
        var to = request.to();
        // Only an open transaction keeps the last stable offset before an earlier high watermark.
        var earlierEnds =
                request.readCommitted() && to != null ? offsets.ends(ids, Isolation.READ_UNCOMMITTED, call) : null;
        var visible = offsets.ranges(ids, isolation, call);
        var written = request.readCommitted() && (isAbsolute(request.from()) || isAbsolute(to))
                ? offsets.ranges(ids, Isolation.READ_UNCOMMITTED, call)
                : visible;
        var starts = offsets.resolve(ids, isAbsolute(request.from()) ? written : visible, request.from(), call);
        var available = isAbsolute(to) ? written : visible;
        var ends = to == null ? null : offsets.resolve(ids, available, to, call);
        var ranges = new ArrayList<ConsumeMessage.Range>();
        var cursors = new ArrayList<Cursor>();
        var open = new ArrayList<ConsumeMessage.OpenTransaction>();
        for (int i = 0; i < ids.size(); i++) {
            long start = starts.get(i);
            // An end offset beyond the partition's present end might never be reached.
            @Nullable
            Long end = ends == null ? null : Math.max(start, available.get(i).within(ends.get(i)));
            long stable = visible.get(i).end();
            if (earlierEnds != null && end != null && stable < earlierEnds.get(i) && isHeldUp(start, end, stable)) {
                open.add(new ConsumeMessage.OpenTransaction(i, stable));
            }
            var topic = owners.get(i);
            int number = ids.get(i).partition();
            var range = new ConsumeMessage.Range(
                    topic.name(),
                    number,
                    start,
                    end,
                    topic.generation(number).lastRecovery().orElse(null),
                    topic.id().toString());
            cursors.add(new Cursor(i, ids.get(i), range, topic));
            ranges.add(range);
        }
        return new Pinned(new ConsumeMessage.Opened(List.copyOf(ranges), List.copyOf(open)), List.copyOf(cursors));
    }

    /**
     * Whether a position names records regardless of open transactions, so that the stream waits for those to end. A
     * search for the newest records looks only at what is visible now.
     */
    private boolean isAbsolute(@Nullable OffsetSpec position) {
        return position != null
                && (position.kind() == OffsetSpec.Kind.OFFSET || position.kind() == OffsetSpec.Kind.TIME)
                && (request.search() == null || request.search().newest() == 0);
    }

    /** Whether a transaction that begins at an offset delays a range, or has shortened it. */
    private boolean isHeldUp(long start, long end, long transaction) {
        return isAbsolute(request.to()) ? end > Math.max(start, transaction) : end >= transaction;
    }

    /** Whether the stream has no end and covers all partitions, including those that are added later. */
    static boolean followsAll(ConsumeRequest request) {
        var ranges = Objects.requireNonNullElse(request.ranges(), List.<ConsumeMessage.Range>of());
        return request.to() == null
                && request.partitions().isEmpty()
                && ranges.stream().allMatch(range -> range.end() == null);
    }

    /**
     * The ranges of the partitions that were added since a stream began. They start at offset 0, because all their
     * records are newer than the stream.
     */
    private Stream<ConsumeMessage.Range> added(List<ConsumeMessage.Range> known, List<TopicState> topics) {
        if (!followsAll(request)) {
            return Stream.empty();
        }
        var counts = partitionCounts(known);
        return topics.stream()
                .flatMap(topic -> IntStream.range(
                                counts.getOrDefault(topic.name(), Integer.MAX_VALUE), topic.partitionCount())
                        .mapToObj(number -> new ConsumeMessage.Range(
                                topic.name(),
                                number,
                                0,
                                null,
                                topic.generation(number).lastRecovery().orElse(null),
                                topic.id().toString())));
    }

    /** For each topic, the highest partition number in the ranges plus one. */
    static Map<String, Integer> partitionCounts(List<ConsumeMessage.Range> ranges) {
        return ranges.stream()
                .collect(Collectors.toMap(
                        ConsumeMessage.Range::topic, range -> Math.max(0, range.partition() + 1), Math::max));
    }

    private static Pinned continued(List<ConsumeMessage.Range> ranges, List<TopicState> topics) {
        var byName = topics.stream().collect(Collectors.toMap(TopicState::name, topic -> topic));
        var cursors = new ArrayList<Cursor>();
        for (var range : ranges) {
            var topic = byName.get(range.topic());
            if (topic != null
                    && range.topicId() != null
                    && !range.topicId().equals(topic.id().toString())) {
                throw TakhinException.of(ErrorCode.NOT_FOUND, "topic " + range.topic() + " was deleted");
            }
            if (topic == null || range.partition() < 0 || range.partition() >= topic.partitionCount()) {
                throw TakhinException.of(
                        ErrorCode.USAGE,
                        "partition " + range.partition() + " of " + range.topic() + " is not in the topics");
            }
            cursors.add(new Cursor(cursors.size(), topic.partition(range.partition()), range, topic));
        }
        return new Pinned(new ConsumeMessage.Opened(List.copyOf(ranges)), List.copyOf(cursors));
    }

    static Isolation isolation(boolean readCommitted) {
        return readCommitted ? Isolation.READ_COMMITTED : Isolation.READ_UNCOMMITTED;
    }

    /** The ranges as the client gets them, and the cursor of each. */
    record Pinned(ConsumeMessage.Opened opened, List<Cursor> cursors) {}
}
