package io.takhin.daemon.kafka.group;

import io.takhin.common.config.ConsumerGroupsConfig;
import io.takhin.common.config.Limit;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;

/** The configs of Kafka's group coordinator. Those without a setting have Kafka's defaults. */
final class CoordinatorConfigs {

    /** Segment size of {@code __consumer_offsets}. */
    static final int SEGMENT_BYTES = 100 << 20;

    /**
     * The {@code max.message.bytes} with which {@code __consumer_offsets} is created. A commit and the deletion of a
     * consumer group are one batch each, and Kafka's 1 MB holds only about 5,000 offsets if the names are long.
     */
    @Limit(
            of = "A commit of a consumer group, the deletion of its offsets, or the metadata and assignments of all"
                    + " members of a classic one; it is max.message.bytes of __consumer_offsets",
            value = "the request fails with UNKNOWN_SERVER_ERROR, as in Kafka, and the node logs the reason")
    static final int BATCH_BYTES = 8 << 20;

    /** Timeout for writing a change of a consumer group. */
    static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(5);

    private static final int THREADS = 4;

    /** The highest limit that Kafka's coordinator supports. */
    @Limit(of = "Members of a share group", value = "refused with GROUP_MAX_SIZE_REACHED")
    private static final int SHARE_MEMBERS_MAX = 1000;

    private CoordinatorConfigs() {}

    static Map<String, Object> of(ConsumerGroupsConfig groups) {
        var all = new HashMap<String, Object>();
        all.put(GroupCoordinatorConfig.OFFSETS_TOPIC_PARTITIONS_CONFIG, groups.offsetsPartitions());
        all.put(GroupCoordinatorConfig.OFFSETS_TOPIC_SEGMENT_BYTES_CONFIG, SEGMENT_BYTES);
        all.put(
                GroupCoordinatorConfig.OFFSETS_RETENTION_MINUTES_CONFIG,
                Math.toIntExact(Math.max(1, groups.offsetsRetention().toMinutes())));
        all.put(
                GroupCoordinatorConfig.OFFSET_METADATA_MAX_SIZE_CONFIG,
                groups.maxOffsetMetadataBytes().bytesInt());
        all.put(GroupCoordinatorConfig.OFFSET_COMMIT_TIMEOUT_MS_CONFIG, ms(COMMIT_TIMEOUT));
        all.put(GroupCoordinatorConfig.GROUP_COORDINATOR_NUM_THREADS_CONFIG, THREADS);
        all.put(GroupCoordinatorConfig.GROUP_MIN_SESSION_TIMEOUT_MS_CONFIG, ms(groups.minSessionTimeout()));
        all.put(GroupCoordinatorConfig.GROUP_MAX_SESSION_TIMEOUT_MS_CONFIG, ms(groups.maxSessionTimeout()));
        all.put(GroupCoordinatorConfig.GROUP_INITIAL_REBALANCE_DELAY_MS_CONFIG, ms(groups.initialRebalanceDelay()));
        all.put(GroupCoordinatorConfig.GROUP_MAX_SIZE_CONFIG, groups.maxSize());
        all.put(GroupCoordinatorConfig.CONSUMER_GROUP_SESSION_TIMEOUT_MS_CONFIG, ms(groups.sessionTimeout()));
        all.put(GroupCoordinatorConfig.CONSUMER_GROUP_HEARTBEAT_INTERVAL_MS_CONFIG, ms(groups.heartbeatInterval()));
        all.put(GroupCoordinatorConfig.CONSUMER_GROUP_ASSIGNMENT_INTERVAL_MS_CONFIG, ms(groups.assignmentInterval()));
        all.put(GroupCoordinatorConfig.CONSUMER_GROUP_MAX_SIZE_CONFIG, groups.maxSize());
        // Limits for the configs of individual groups: Kafka's bounds, extended to include the node's own values.
        all.put(
                GroupCoordinatorConfig.CONSUMER_GROUP_MIN_SESSION_TIMEOUT_MS_CONFIG,
                Math.min(
                        GroupCoordinatorConfig.CONSUMER_GROUP_MIN_SESSION_TIMEOUT_MS_DEFAULT,
                        ms(groups.sessionTimeout())));
        all.put(
                GroupCoordinatorConfig.CONSUMER_GROUP_MAX_SESSION_TIMEOUT_MS_CONFIG,
                Math.max(
                        GroupCoordinatorConfig.CONSUMER_GROUP_MAX_SESSION_TIMEOUT_MS_DEFAULT,
                        ms(groups.sessionTimeout())));
        all.put(
                GroupCoordinatorConfig.CONSUMER_GROUP_MIN_HEARTBEAT_INTERVAL_MS_CONFIG,
                Math.min(
                        GroupCoordinatorConfig.CONSUMER_GROUP_MIN_HEARTBEAT_INTERVAL_MS_DEFAULT,
                        ms(groups.heartbeatInterval())));
        all.put(
                GroupCoordinatorConfig.CONSUMER_GROUP_MAX_HEARTBEAT_INTERVAL_MS_CONFIG,
                Math.max(
                        GroupCoordinatorConfig.CONSUMER_GROUP_MAX_HEARTBEAT_INTERVAL_MS_DEFAULT,
                        ms(groups.heartbeatInterval())));
        putStreams(all, groups);
        putShare(all, groups);
        return all;
    }

    /** Streams groups have the timeouts and the size of consumer groups. */
    private static void putStreams(Map<String, Object> all, ConsumerGroupsConfig groups) {
        all.put(
                GroupCoordinatorConfig.STREAMS_GROUP_INITIAL_REBALANCE_DELAY_MS_CONFIG,
                ms(groups.initialRebalanceDelay()));
        putTimeouts(all, "group.streams.");
        all.put(GroupCoordinatorConfig.STREAMS_GROUP_MAX_SIZE_CONFIG, groups.maxSize());
    }

    /**
     * Share groups use the timeouts of consumer groups. The configs of an individual share group may use the widest
     * bounds that Kafka allows.
     */
    private static void putShare(Map<String, Object> all, ConsumerGroupsConfig groups) {
        putTimeouts(all, "group.share.");
        all.put(GroupCoordinatorConfig.SHARE_GROUP_MAX_SIZE_CONFIG, Math.min(groups.maxSize(), SHARE_MEMBERS_MAX));
        all.put("group.share.record.lock.duration.ms", ms(groups.shareLockDuration()));
        all.put("group.share.min.record.lock.duration.ms", ms(Duration.ofSeconds(1)));
        all.put("group.share.max.record.lock.duration.ms", ms(Duration.ofHours(1)));
        all.put("group.share.delivery.count.limit", groups.shareDeliveryLimit());
        all.put("group.share.max.delivery.count.limit", 25);
        all.put("group.share.partition.max.record.locks", groups.shareMaxLocks());
        all.put("group.share.max.partition.max.record.locks", 10_000);
        all.put("errors.deadletterqueue.topic.name.prefix", groups.deadLetterPrefix());
        all.put("errors.deadletterqueue.auto.create.topics.enable", groups.deadLetterAutoCreate());
    }

    private static void putTimeouts(Map<String, Object> all, String prefix) {
        for (var name : List.of(
                "session.timeout.ms",
                "min.session.timeout.ms",
                "max.session.timeout.ms",
                "heartbeat.interval.ms",
                "min.heartbeat.interval.ms",
                "max.heartbeat.interval.ms",
                "assignment.interval.ms")) {
            all.put(prefix + name, all.get("group.consumer." + name));
        }
    }

    private static int ms(Duration duration) {
        return Math.toIntExact(duration.toMillis());
    }
}
