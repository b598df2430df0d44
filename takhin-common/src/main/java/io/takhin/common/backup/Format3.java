package io.takhin.common.backup;

import static java.util.Map.entry;

import io.takhin.common.admin.cluster.NodeConfig;
import io.takhin.common.admin.topic.TopicDefinition;
import io.takhin.common.json.JsonFormatException;
import io.takhin.common.json.RecordJson;
import io.takhin.common.model.TopicNames;
import io.takhin.common.security.ConfigRequester;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Converts manifests of format 3 to format 4. Only their metadata differs:
 *
 * <ul>
 *   <li>The topic defaults of the configuration file are in {@code topicDefaults}, under the names of topic configs.
 *       They become configs of all nodes. One that has no name as a broker config is set on each topic instead.
 *   <li>The requesters of dead-letter configs are hidden configs of their share groups.
 *   <li>{@code min.insync.replicas} can exceed the majority of the replicas, which is refused now. It had no effect,
 *       and is lowered to that majority.
 * </ul>
 *
 * <p>The names and numbers in this class are those of format 3, so they don't follow later changes of the daemon.
 */
final class Format3 {

    static final int VERSION = 3;

    private static final String ALL_NODES = "";
    private static final String GROUP = "group:";
    private static final String REQUESTER = "takhin.requester.";
    private static final String MIN_IN_SYNC = "min.insync.replicas";

    /** The majority of a topic with fewer replicas is that of this number, to which the topic may grow. */
    private static final int REPLICAS = 3;

    /** The broker configs that give the default of a topic config, the one in the same unit first. */
    private static final Map<String, List<String>> BROKER_NAMES = Map.ofEntries(
            entry("cleanup.policy", List.of("log.cleanup.policy")),
            entry("compression.gzip.level", List.of("compression.gzip.level")),
            entry("compression.lz4.level", List.of("compression.lz4.level")),
            entry("compression.type", List.of("compression.type")),
            entry("compression.zstd.level", List.of("compression.zstd.level")),
            entry("delete.retention.ms", List.of("log.cleaner.delete.retention.ms")),
            entry("file.delete.delay.ms", List.of("log.segment.delete.delay.ms")),
            entry("flush.messages", List.of("log.flush.interval.messages")),
            entry("flush.ms", List.of("log.flush.interval.ms", "log.flush.scheduler.interval.ms")),
            entry("index.interval.bytes", List.of("log.index.interval.bytes")),
            entry("local.retention.bytes", List.of("log.local.retention.bytes")),
            entry("local.retention.ms", List.of("log.local.retention.ms")),
            entry("max.compaction.lag.ms", List.of("log.cleaner.max.compaction.lag.ms")),
            entry("max.decompressed.message.bytes", List.of("max.decompressed.message.bytes")),
            entry("max.message.bytes", List.of("message.max.bytes")),
            entry("message.timestamp.after.max.ms", List.of("log.message.timestamp.after.max.ms")),
            entry("message.timestamp.before.max.ms", List.of("log.message.timestamp.before.max.ms")),
            entry("message.timestamp.type", List.of("log.message.timestamp.type")),
            entry("min.cleanable.dirty.ratio", List.of("log.cleaner.min.cleanable.ratio")),
            entry("min.compaction.lag.ms", List.of("log.cleaner.min.compaction.lag.ms")),
            entry(MIN_IN_SYNC, List.of(MIN_IN_SYNC)),
            entry("preallocate", List.of("log.preallocate")),
            entry("remote.copy.lag.bytes", List.of("log.remote.copy.lag.bytes")),
            entry("remote.copy.lag.ms", List.of("log.remote.copy.lag.ms")),
            entry("retention.bytes", List.of("log.retention.bytes")),
            entry("retention.ms", List.of("log.retention.ms", "log.retention.minutes", "log.retention.hours")),
            entry("segment.bytes", List.of("log.segment.bytes")),
            entry("segment.index.bytes", List.of("log.index.size.max.bytes")),
            entry("segment.jitter.ms", List.of("log.roll.jitter.ms", "log.roll.jitter.hours")),
            entry("segment.ms", List.of("log.roll.ms", "log.roll.hours")),
            entry("unclean.leader.election.enable", List.of("unclean.leader.election.enable")));

    /** The members of a manifest that format 4 does not have. */
    private record Removed(@Nullable RemovedMetadata metadata) {}

    private record RemovedMetadata(Map<String, String> topicDefaults) {}

    /** The value of a hidden config. */
    private record Requester(String principal, String address, List<String> groups) {}

    private Format3() {}

    /**
     * Reads a manifest of format 3.
     *
     * @throws JsonFormatException if it is invalid
     */
    static Manifest manifest(byte[] json) {
        var manifest = RecordJson.read(json, Manifest.class, RecordJson.Unknown.IGNORE);
        var saved = manifest.metadata();
        var removed = saved == null ? null : RecordJson.read(json, Removed.class, RecordJson.Unknown.IGNORE).metadata;
        return new Manifest(
                BackupFormat.VERSION,
                manifest.facts(),
                saved == null || removed == null ? null : metadata(saved, removed.topicDefaults),
                manifest.partitions(),
                manifest.gaps());
    }

    private static BackupMetadata metadata(BackupMetadata saved, Map<String, String> topicDefaults) {
        var configs = new ArrayList<NodeConfig>();
        var requesters = new ArrayList<>(saved.requesters());
        for (var config : saved.configs()) {
            if (config.node().startsWith(GROUP) && config.name().startsWith(REQUESTER)) {
                requesters.add(requester(config));
            } else {
                configs.add(new NodeConfig(
                        config.node(), config.name(), accepted(config.name(), config.value(), REPLICAS)));
            }
        }
        var ofEachTopic = new HashMap<String, String>();
        new TreeMap<>(topicDefaults).forEach((name, value) -> {
            var brokerNames = BROKER_NAMES.get(name);
            if (brokerNames == null) {
                ofEachTopic.put(name, value);
            } else if (!isSetForAllNodes(saved, brokerNames)) {
                configs.add(new NodeConfig(ALL_NODES, brokerNames.getFirst(), accepted(name, value, REPLICAS)));
            }
        });
        return new BackupMetadata(
                saved.topics().stream().map(topic -> topic(topic, ofEachTopic)).toList(),
                configs,
                saved.authorization(),
                saved.nodeTls(),
                saved.users(),
                saved.superusers(),
                saved.acls(),
                saved.quotas(),
                saved.mirrored(),
                saved.restoring(),
                requesters);
    }

    /** A default that was set at run time took precedence over the configuration file. */
    private static boolean isSetForAllNodes(BackupMetadata saved, List<String> brokerNames) {
        return saved.configs().stream()
                .anyMatch(config -> config.node().equals(ALL_NODES) && brokerNames.contains(config.name()));
    }

    private static ConfigRequester requester(NodeConfig hidden) {
        var stored = RecordJson.read(
                hidden.value().getBytes(StandardCharsets.UTF_8), Requester.class, RecordJson.Unknown.IGNORE);
        return new ConfigRequester(
                hidden.node().substring(GROUP.length()),
                hidden.name().substring(REQUESTER.length()),
                stored.principal,
                stored.address,
                stored.groups);
    }

    private static TopicDefinition topic(TopicDefinition saved, Map<String, String> defaults) {
        var configs = new HashMap<>(TopicNames.isInternal(saved.name()) ? Map.of() : defaults);
        configs.putAll(saved.configs());
        configs.replaceAll((name, value) -> accepted(name, value, saved.replicationFactor()));
        return new TopicDefinition(
                saved.name(),
                saved.id(),
                saved.partitions(),
                saved.replicationFactor(),
                saved.createdAtMs(),
                configs,
                saved.assignment(),
                saved.recoveries());
    }

    /** Returns the value of a config, lowered if format 4 refuses it. */
    private static String accepted(String name, String value, int replicationFactor) {
        int majority = Math.max(replicationFactor, REPLICAS) / 2 + 1;
        try {
            return name.equals(MIN_IN_SYNC) && Integer.parseInt(value.trim()) > majority
                    ? String.valueOf(majority)
                    : value;
        } catch (NumberFormatException e) {
            throw new JsonFormatException("$.metadata", MIN_IN_SYNC + " is not a number", e);
        }
    }
}
