package io.takhin.daemon.mirror;

import io.takhin.common.admin.metrics.MirrorLag;
import io.takhin.common.admin.mirror.MirrorStatus;
import io.takhin.common.admin.mirror.MirrorStatus.State;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.Mirror;
import io.takhin.daemon.core.metadata.MirrorStop;
import io.takhin.daemon.core.metadata.TopicState;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Combines what the nodes have observed into the status of a mirror. Pure. */
final class MirrorViews {

    /** The age up to which the last update of topics and committed offsets counts as current. */
    static final long SYNC_CURRENT_MS = 60_000;

    private MirrorViews() {}

    /** Merges the states of two sets of partitions of a topic. The lag is unknown if it is unknown for either set. */
    static MirrorStatus.Topic merge(MirrorStatus.Topic a, MirrorStatus.Topic b) {
        var worse = b.state().compareTo(a.state()) > 0 ? b : a;
        return new MirrorStatus.Topic(
                a.name(),
                a.partitions() + b.partitions(),
                worse.state(),
                a.lagRecords() == null || b.lagRecords() == null ? null : a.lagRecords() + b.lagRecords(),
                a.lagMs() == null || b.lagMs() == null ? null : Math.max(a.lagMs(), b.lagMs()),
                worse.problem());
    }

    static MirrorStatus.Mirror of(Mirror mirror, MetadataImage image, List<MirrorRequest.NodeReport> reports) {
        var topics = topics(mirror, image, reports, _ -> true);
        var sync = reports.stream()
                .flatMap(report -> Stream.ofNullable(report.sync()))
                .findFirst()
                .orElse(new MetadataSync.Report(null, 0, 0, null, List.of(), false, List.of()));
        var state = topics.stream()
                .map(MirrorStatus.Topic::state)
                .reduce(state(mirror, sync), (a, b) -> a.compareTo(b) >= 0 ? a : b);
        var notes = Stream.concat(
                        Stream.ofNullable(sync.failure()).map(failure -> "the last update failed: " + failure),
                        sync.notes().stream())
                .toList();
        return new MirrorStatus.Mirror(
                mirror.name(),
                mirror.source().servers(),
                mirror.sourceClusterId(),
                mirror.settings(),
                state,
                sync.ageMs(),
                topics,
                mirror.promoted(),
                sync.conflicts(),
                notes);
    }

    /** The metrics of one node, for the partitions that it leads. */
    static List<MirrorLag> lags(
            Mirror mirror, MetadataImage image, MirrorRequest.NodeReport report, Predicate<PartitionId> led) {
        return Stream.concat(
                        Stream.ofNullable(report.sync())
                                .map(sync -> new MirrorLag(
                                        mirror.name(),
                                        "",
                                        state(mirror, sync),
                                        null,
                                        sync.ageMs() == null ? null : Math.max(sync.ageMs(), sync.heldMs()))),
                        topics(mirror, image, List.of(report), led).stream()
                                .map(topic -> new MirrorLag(
                                        mirror.name(), topic.name(), topic.state(), topic.lagRecords(), topic.lagMs())))
                .toList();
    }

    private static State state(Mirror mirror, MetadataSync.Report sync) {
        if (mirror.paused()) {
            return State.PAUSED;
        }
        if (sync.failure() != null || !sync.conflicts().isEmpty() || sync.skipping()) {
            return State.FAILING;
        }
        if (sync.ageMs() == null || sync.ageMs() > SYNC_CURRENT_MS) {
            return State.UNKNOWN;
        }
        return sync.heldMs() > SYNC_CURRENT_MS ? State.CATCHING_UP : State.CURRENT;
    }

    /** The state of each mirrored topic that has partitions in {@code scope}, based on those partitions. */
    private static List<MirrorStatus.Topic> topics(
            Mirror mirror, MetadataImage image, List<MirrorRequest.NodeReport> reports, Predicate<PartitionId> scope) {
        var parts = reports.stream()
                .flatMap(report -> report.topics().stream())
                .collect(Collectors.groupingBy(part -> part.state().name()));
        var stops = mirror.stops().stream()
                .filter(stop -> scope.test(stop.id()))
                .collect(Collectors.groupingBy(MirrorStop::topic));
        var topics = new ArrayList<MirrorStatus.Topic>();
        for (var topic : image.topicsOf(mirror)) {
            var partitions = topic.partitions().filter(scope).toList();
            var stopped = stops.get(topic.id());
            if (stopped != null) {
                var first = stopped.getFirst();
                topics.add(without(
                        topic,
                        State.STOPPED,
                        "partition " + first.partition()
                                + (stopped.size() == 1 ? "" : " and " + (stopped.size() - 1) + " more") + ": "
                                + first.text()));
            } else if (!partitions.isEmpty()) {
                topics.add(
                        mirror.paused()
                                ? without(topic, State.PAUSED, null)
                                : running(topic, partitions, parts.getOrDefault(topic.name(), List.of())));
            }
        }
        return topics;
    }

    private static MirrorStatus.Topic running(
            TopicState topic, List<PartitionId> partitions, List<MirrorRequest.TopicReport> parts) {
        var reported =
                parts.stream().flatMap(part -> part.partitions().stream()).collect(Collectors.toSet());
        var missing = partitions.stream()
                .filter(id -> !reported.contains(id.partition()))
                .findFirst()
                .map(id -> without(topic, State.UNKNOWN, "partition " + id.partition() + ": no leader has reported"));
        var all = Stream.concat(parts.stream().map(MirrorRequest.TopicReport::state), missing.stream())
                .reduce(MirrorViews::merge)
                .orElseThrow();
        return new MirrorStatus.Topic(
                topic.name(), topic.partitionCount(), all.state(), all.lagRecords(), all.lagMs(), all.problem());
    }

    private static MirrorStatus.Topic without(TopicState topic, State state, @Nullable String problem) {
        return new MirrorStatus.Topic(topic.name(), topic.partitionCount(), state, null, null, problem);
    }
}
