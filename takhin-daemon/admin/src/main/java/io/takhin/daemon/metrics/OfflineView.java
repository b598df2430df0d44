package io.takhin.daemon.metrics;

import io.takhin.common.admin.metrics.OfflineReplicas;
import io.takhin.common.admin.metrics.OfflineReplicas.Partition;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.port.log.OfflineCause;
import io.takhin.daemon.port.log.OfflineReplica;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/** Groups offline replicas by cause and resolves their topic names. */
final class OfflineView {

    private static final int NAMED_MAX = 100;
    private static final Comparator<Partition> ORDER =
            Comparator.comparing(Partition::topic).thenComparingInt(Partition::partition);

    private OfflineView() {}

    /** Returns one element for each cause, even if it has no replicas. */
    static List<OfflineReplicas> of(List<OfflineReplica> offline, MetadataImage metadata) {
        return Arrays.stream(OfflineCause.values())
                .map(cause -> {
                    var replicas = offline.stream()
                            .filter(replica -> replica.cause() == cause)
                            .map(replica -> named(replica, metadata))
                            .sorted(ORDER)
                            .toList();
                    var named = replicas.subList(0, Math.min(NAMED_MAX, replicas.size()));
                    return new OfflineReplicas(cause.label(), replicas.size(), named);
                })
                .toList();
    }

    private static Partition named(OfflineReplica replica, MetadataImage metadata) {
        var topic = replica.partition().topicId();
        return new Partition(
                metadata.topic(topic).map(TopicState::name).orElseGet(topic::toString),
                replica.partition().partition());
    }
}
