package io.takhin.cli.snapshot;

import io.takhin.cli.command.Globals;
import io.takhin.cli.topic.TopicReader;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.client.AdminClient;
import io.takhin.common.admin.client.ConsumeStream;
import io.takhin.common.admin.cluster.ClusterInfo;
import io.takhin.common.admin.member.LeaderShow;
import io.takhin.common.admin.security.SecurityMethods;
import io.takhin.common.admin.security.SecurityStatus;
import io.takhin.common.admin.stream.ConsumeMessage;
import io.takhin.common.admin.stream.ConsumeRequest;
import io.takhin.common.admin.topic.TopicDefinition;
import io.takhin.common.admin.topic.TopicList;
import io.takhin.common.admin.topic.TopicSummary;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.model.OffsetSpec;
import io.takhin.common.snapshot.SnapshotHeader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads the contents of a snapshot from a cluster. */
final class SnapshotSource {

    /** Maximum number of topics per stream. */
    static final int STREAM_TOPICS_MAX = 1000;

    private static final String TRANSACTION_STATE = "__transaction_state";

    private final AdminClient client;

    /** Deadline for all requests together, by {@link System#nanoTime}. */
    private final Optional<Long> deadline;

    /**
     * Reads a cluster.
     *
     * @param timeout timeout for all requests together; without it each has the default timeout of a command
     */
    SnapshotSource(AdminClient client, Optional<Duration> timeout) {
        this.client = client;
        this.deadline = timeout.map(duration -> System.nanoTime() + duration.toNanos());
    }

    /** The timeout of the next request, or for the next records. */
    Duration left() {
        return deadline.map(end -> Duration.ofNanos(Math.max(1, end - System.nanoTime())))
                .orElse(Globals.TIMEOUT_DEFAULT);
    }

    /** Opens a stream of records. */
    ConsumeStream records(ConsumeRequest request) {
        return client.consume(request, left());
    }

    /** Those topics that have not been deleted, and possibly created again, since they were described. */
    List<TopicDefinition> existing(List<TopicDefinition> topics) {
        var ids = TopicReader.read(
                        client, topics.stream().map(TopicDefinition::name).toList(), this::left)
                .stream()
                .map(TopicDefinition::id)
                .collect(Collectors.toSet());
        return topics.stream().filter(topic -> ids.contains(topic.id())).toList();
    }

    /** Size of the logs of all partitions on the answering node, in bytes. */
    long sizeBytes() {
        return client.call(AdminMethods.TOPIC_LIST, new TopicList.Request(true), left()).topics().stream()
                .mapToLong(TopicSummary::sizeBytes)
                .sum();
    }

    /** Whether the answering node omits the markers of transactions, so that these are open after a restore. */
    boolean omitsMarkers() {
        return info().version().startsWith("0.1.");
    }

    String clusterId() {
        return info().clusterId();
    }

    private ClusterInfo info() {
        return client.call(AdminMethods.CLUSTER_INFO, new ClusterInfo.Request(), left());
    }

    /** Describes the cluster and pins the end offsets of all partitions. */
    SnapshotHeader header() {
        var all = client.call(AdminMethods.TOPIC_LIST, new TopicList.Request(true), left())
                .all("a snapshot");
        var info = info();
        // Read before the records, whose leader epochs can be newer; batches carry their own epochs.
        long term = client.call(AdminMethods.LEADER_SHOW, new LeaderShow.Request(), left()).groups().stream()
                .mapToLong(LeaderShow.GroupLeader::term)
                .max()
                .orElse(0);
        var topics =
                TopicReader.read(client, all.stream().map(TopicSummary::name).toList(), this::left);
        return new SnapshotHeader(
                info.clusterId(),
                System.currentTimeMillis(),
                term,
                info.configs(),
                topics,
                ranges(topics.stream().map(TopicDefinition::name).toList()),
                security());
    }

    private SnapshotHeader.@Nullable Security security() {
        try {
            var status = client.call(SecurityMethods.SECURITY_STATUS, new SecurityStatus.Request(), left());
            return new SnapshotHeader.Security(
                    status.authorization(), status.nodeTls() == SecurityStatus.NodeTls.REQUIRED);
        } catch (TakhinException e) {
            if (e.error().code() != ErrorCode.NOT_FOUND) {
                throw e;
            }
            return null; // nodes of release 0.1 do not have this method, and nothing to protect
        }
    }

    /**
     * A stream fixes its end offsets when it is opened. It is closed at once, because the header with all ranges is
     * written before any records.
     *
     * <p>The state of transactions is first: the restored cluster aborts a transaction that is open there. One that
     * ended before would stay open in a partition whose range ends before its marker.
     */
    private List<SnapshotHeader.Range> ranges(List<String> topics) {
        var ranges = new ArrayList<SnapshotHeader.Range>();
        var others = new ArrayList<>(topics);
        if (others.remove(TRANSACTION_STATE)) {
            ranges.addAll(rangesOf(List.of(TRANSACTION_STATE)));
        }
        for (int from = 0; from < others.size(); from += STREAM_TOPICS_MAX) {
            ranges.addAll(rangesOf(others.subList(from, Math.min(from + STREAM_TOPICS_MAX, others.size()))));
        }
        return ranges;
    }

    private List<SnapshotHeader.Range> rangesOf(List<String> topics) {
        var request = new ConsumeRequest(topics, List.of(), OffsetSpec.START, OffsetSpec.END, false, false);
        try (var stream = records(request)) {
            return stream.opened().ranges().stream().map(SnapshotSource::range).toList();
        }
    }

    private static SnapshotHeader.Range range(ConsumeMessage.Range range) {
        return new SnapshotHeader.Range(
                range.topic(), range.partition(), range.start(), Objects.requireNonNull(range.end(), "a pinned end"));
    }
}
