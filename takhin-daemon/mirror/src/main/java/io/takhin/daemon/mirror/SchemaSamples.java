package io.takhin.daemon.mirror;

import io.takhin.common.model.TopicId;
import io.takhin.common.model.TopicNames;
import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.ReadRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds topics whose records name schemas that the registry of this cluster lacks. It looks only at the newest batches
 * of a topic, which have the newest schemas. While the registry is off, applications keep their own, and nothing is
 * found. Thread-safe.
 */
final class SchemaSamples {

    private static final int SAMPLE_BYTES = 64 << 10;

    /** The last offset may be the marker of a transaction. */
    private static final int NEWEST_OFFSETS = 2;

    private final MirrorPorts ports;
    private final Map<TopicId, Optional<String>> sampled = new ConcurrentHashMap<>();

    SchemaSamples(MirrorPorts ports) {
        this.ports = ports;
    }

    /**
     * The problem of a copy, which is sampled once, in the first of its partitions that is asked for and has records.
     */
    Optional<String> ofCopy(TopicState topic, int partition, long start, long end) throws IOException {
        if (ports.schemas().isEmpty() || end <= start) {
            return Optional.empty();
        }
        var known = sampled.get(topic.id());
        if (known == null) {
            var request = new ReadRequest(
                    Math.max(start, end - NEWEST_OFFSETS), SAMPLE_BYTES, true, Isolation.READ_UNCOMMITTED);
            var records = MirrorPorts.done(ports.backend().read(topic.partition(partition), request))
                    .records();
            var batches = ByteBuffer.allocate(records.sizeBytes() > BatchFormat.LARGE_BYTES ? 0 : records.sizeBytes());
            if (batches.hasRemaining()) {
                records.read(batches, 0);
            }
            known = problem(topic.name(), batches.flip());
            sampled.put(topic.id(), known);
        }
        return known;
    }

    /** The problem that a copy of a topic would have, if {@code _schemas} is not copied with it. */
    Optional<String> atSource(SourceCluster source, SourceLayout.Topic topic) throws IOException {
        if (ports.schemas().isEmpty()) {
            return Optional.empty();
        }
        var starts = source.offsets(List.of(topic), SourceCluster.Bound.START);
        for (var end : source.offsets(List.of(topic), SourceCluster.Bound.HIGH_WATERMARK)
                .entrySet()) {
            long start = starts.getOrDefault(end.getKey(), 0L);
            if (end.getValue() > start) {
                var leader = topic.leader(end.getKey().partition());
                var position = new SourceCluster.Position(
                        topic,
                        end.getKey().partition(),
                        leader.epoch(),
                        Math.max(start, end.getValue() - NEWEST_OFFSETS));
                var data = source.fetch(leader.address(), List.of(position), SAMPLE_BYTES, SAMPLE_BYTES, 0)
                        .get(end.getKey());
                return data == null ? Optional.empty() : problem(topic.name(), ports.batches(data));
            }
        }
        return Optional.empty();
    }

    private Optional<String> problem(String topic, ByteBuffer batches) {
        return ports.schemas()
                .flatMap(schemas -> schemas.undecodable(batches))
                .map(schema -> "the records of topic " + topic + " have " + schema + "; " + advice());
    }

    private String advice() {
        var own = ports.backend().metadata().topic(TopicNames.SCHEMAS);
        if (own.isEmpty()) {
            return "add _schemas to --topics, or run takhin schema import";
        }
        return own.get().mirror() == null
                ? "run takhin schema import"
                : "see whether _schemas lags: takhin mirror status";
    }
}
