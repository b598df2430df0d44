package io.takhin.cli.topic;

import io.takhin.cli.command.Completes;
import io.takhin.common.config.EditDistance;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The names of topic configs, for completion and suggestions. The cluster decides which are valid. */
public final class TopicConfigs {

    /** The config names, each with its valid values if those are a fixed set. */
    static final Map<String, List<String>> ALL = new TreeMap<>(Map.ofEntries(
            Map.entry("cleanup.policy", List.of("delete", "compact", "compact,delete")),
            Map.entry("compression.type", List.of("producer", "uncompressed", "gzip", "snappy", "lz4", "zstd")),
            Map.entry("compression.gzip.level", List.of()),
            Map.entry("compression.lz4.level", List.of()),
            Map.entry("compression.zstd.level", List.of()),
            Map.entry("delete.retention.ms", List.of()),
            Map.entry("deletion.protection", List.of("true", "false")),
            Map.entry("file.delete.delay.ms", List.of()),
            Map.entry("flush.messages", List.of()),
            Map.entry("flush.ms", List.of()),
            Map.entry("index.interval.bytes", List.of()),
            Map.entry("max.compaction.lag.ms", List.of()),
            Map.entry("max.message.bytes", List.of()),
            Map.entry("message.timestamp.after.max.ms", List.of()),
            Map.entry("message.timestamp.before.max.ms", List.of()),
            Map.entry("message.timestamp.type", List.of("CreateTime", "LogAppendTime")),
            Map.entry("min.cleanable.dirty.ratio", List.of()),
            Map.entry("min.compaction.lag.ms", List.of()),
            Map.entry("min.insync.replicas", List.of()),
            Map.entry("preallocate", List.of("true", "false")),
            Map.entry("retention.bytes", List.of()),
            Map.entry("retention.ms", List.of()),
            Map.entry("schema.validation.action", List.of("refuse", "count")),
            Map.entry("schema.validation.key", List.of("none", "id", "decode")),
            Map.entry("schema.validation.value", List.of("none", "id", "decode")),
            Map.entry("segment.bytes", List.of()),
            Map.entry("segment.index.bytes", List.of()),
            Map.entry("segment.jitter.ms", List.of()),
            Map.entry("segment.ms", List.of()),
            Map.entry("unclean.leader.election.enable", List.of("true", "false"))));

    /** Completes NAME=VALUE. */
    static final Completes SETTINGS = new Completes.Words(settings());

    /** Completes NAME. */
    static final Completes NAMES = new Completes.Words(List.copyOf(ALL.keySet()));

    private static final int DISTANCE_MAX = 3;

    private TopicConfigs() {}

    private static List<String> settings() {
        var settings = new ArrayList<String>();
        ALL.forEach((name, values) -> {
            settings.add(name + "=");
            values.forEach(value -> settings.add(name + "=" + value));
        });
        return List.copyOf(settings);
    }

    /** The failure of a request with these configs, with a suggestion if one of the names seems misspelt. */
    public static TakhinException suggesting(TakhinException e, Collection<String> names) {
        if (e.error().code() != ErrorCode.USAGE) {
            return e;
        }
        return names.stream()
                .filter(name -> !ALL.containsKey(name) && e.error().message().contains(name))
                .flatMap(name -> nearest(name).stream())
                .findFirst()
                .map(name -> new TakhinException(e.error().withHint("did you mean " + name + "?"), e))
                .orElse(e);
    }

    private static Optional<String> nearest(String name) {
        return ALL.keySet().stream()
                .filter(known -> EditDistance.between(name, known) <= DISTANCE_MAX)
                .min(Comparator.comparingInt(known -> EditDistance.between(name, known)));
    }
}
