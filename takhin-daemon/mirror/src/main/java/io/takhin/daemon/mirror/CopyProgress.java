package io.takhin.daemon.mirror;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.metadata.Mirror;
import io.takhin.daemon.port.Futures;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.OffsetQuery;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.apache.kafka.common.TopicPartition;

/** Compares the copies of a mirror with the ends of their sources, for {@link CoveredOffsets}. Not thread-safe. */
final class CopyProgress implements CoveredOffsets.Copies {

    private static final int PARTITIONS_PER_STEP = 256;

    /** An end that no copy reaches. */
    static final long NEVER = Long.MAX_VALUE;

    private final MirrorPorts ports;

    /** The last stable offsets of the copies as last read. The cache saves requests for idle partitions. */
    private final Map<PartitionId, Long> reached = new HashMap<>();

    CopyProgress(MirrorPorts ports) {
        this.ports = ports;
    }

    /**
     * The end offsets at the source of the topics that the mirror copies, has yet to create, or has promoted. Promoted
     * topics count because a forced promotion can leave an application's output at the source. An end is {@link #NEVER}
     * if the partition's records will not be copied.
     */
    Map<TopicPartition, Long> sourceEnds(Mirror mirror, SourceCluster source) throws IOException {
        var image = ports.backend().metadata();
        reached.keySet().removeIf(id -> image.topic(id.topicId()).isEmpty());
        var pattern = Pattern.compile(mirror.settings().topics());
        var current = image.control().mirror(mirror.name()).orElse(mirror);
        var promoted = Set.copyOf(current.promoted());
        var stopped = current.stopped();
        var related = relatedMirrors(mirror, image.control().allMirrors());
        var layout = source.layout(null);
        var topics = layout.topics().values().stream()
                .filter(original -> image.topic(original.name())
                        .map(copy -> related.stream().anyMatch(copy::isMirroredBy)
                                || pattern.matcher(copy.name()).matches())
                        .orElseGet(() -> pattern.matcher(original.name()).matches()))
                .toList();
        var ends = new HashMap<>(logEnds(source, topics));
        var sums = byTopic(ends);
        Predicate<TopicPartition> abandoned = name -> image.topic(name.topic())
                .filter(copy -> copy.mirror() != null
                        ? !layout.hasSourceOf(copy)
                                || id(name).filter(stopped::contains).isPresent()
                        : !promoted.contains(copy.name())
                                || current.lacksRecords(copy.name(), sums.getOrDefault(copy.name(), 0L)))
                .isPresent();
        ends.replaceAll((name, end) -> end > 0 && abandoned.test(name) ? NEVER : end);
        return ends;
    }

    /**
     * The names of this mirror, and of the mirrors of the same source that have promoted a matching topic. A mirror
     * that copies a topic again after a trial promotion serves the applications of the mirror that promoted it.
     */
    private static List<String> relatedMirrors(Mirror mirror, List<Mirror> all) {
        var matches = Pattern.compile(mirror.settings().topics()).asMatchPredicate();
        return all.stream()
                .filter(other -> other.name().equals(mirror.name())
                        || (other.sourceClusterId().equals(mirror.sourceClusterId())
                                && other.promoted().stream().anyMatch(matches)))
                .map(Mirror::name)
                .toList();
    }

    /**
     * The log end offsets at the source, or its high watermarks if that request fails. Records that were written with
     * acks=1 can be beyond the high watermark.
     */
    private static Map<TopicPartition, Long> logEnds(SourceCluster source, List<SourceLayout.Topic> topics)
            throws IOException {
        try {
            return source.offsets(topics, SourceCluster.Bound.LOG_END);
        } catch (IOException unsupported) {
            return source.offsets(topics, SourceCluster.Bound.HIGH_WATERMARK);
        }
    }

    /** The sum of the offsets of each topic. */
    static Map<String, Long> byTopic(Map<TopicPartition, Long> offsets) {
        return offsets.entrySet().stream()
                .collect(Collectors.toMap(offset -> offset.getKey().topic(), Map.Entry::getValue, Long::sum));
    }

    @Override
    public Optional<TopicPartition> lagging(Map<TopicPartition, Long> ends) throws IOException {
        Predicate<TopicPartition> lags = name -> id(name).map(reached::get).orElse(0L) < ends.getOrDefault(name, 0L);
        for (var step : ends.keySet().stream()
                .filter(lags)
                .gather(Gatherers.windowFixed(PARTITIONS_PER_STEP))
                .toList()) {
            read(step.stream().flatMap(name -> id(name).stream()).toList());
            var found = step.stream().filter(lags).findFirst();
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }

    private void read(List<PartitionId> partitions) throws IOException {
        var stable = new OffsetQuery.Latest(Isolation.READ_COMMITTED);
        var found = MirrorPorts.await(
                        Futures.each(
                                partitions,
                                MirrorPorts.IN_FLIGHT_MAX,
                                id -> ports.backend().offsetAt(id, stable)),
                        MirrorPorts.TIMEOUT)
                .iterator();
        for (var id : partitions) {
            reached.put(id, MirrorPorts.value(found.next()).offset());
        }
    }

    private Optional<PartitionId> id(TopicPartition name) {
        return ports.backend()
                .metadata()
                .topic(name.topic())
                .filter(copy -> name.partition() < copy.partitionCount())
                .map(copy -> copy.partition(name.partition()));
    }
}
