package io.takhin.daemon.cluster.status;

import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.cluster.Problem;
import io.takhin.common.model.config.ConfigEntry;
import io.takhin.daemon.cluster.group.MetadataClient;
import io.takhin.daemon.core.metadata.DisputedDefaults;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.port.log.TopicConfigRules;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares the topic defaults that delete records, which each node reads from its own configuration. A default applies
 * only if a majority of the voters has it, and it is not among the {@link DisputedDefaults}. Thread-safe.
 */
public final class DeletionDefaults {

    private static final Set<String> RETENTION = Set.of("cleanup.policy", "retention.ms", "retention.bytes");
    private static final Set<String> COMPACTION =
            Set.of("cleanup.policy", "delete.retention.ms", "min.compaction.lag.ms");

    private final MetadataClient metadata;
    private final MemberMonitor monitor;
    private volatile Result result = new Result(false, Map.of(), _ -> true);

    /** {@code known} says whether a majority of the voters has answered. */
    private record Result(boolean known, Map<Integer, Map<String, String>> reported, IntPredicate isMember) {}

    public DeletionDefaults(MetadataClient metadata, MemberMonitor monitor) {
        this.metadata = metadata;
        this.monitor = monitor;
    }

    /**
     * The defaults that a node reports, by topic config name. They ignore cluster-wide defaults, which can be removed
     * at any time.
     */
    public static Map<String, String> of(TopicConfigRules rules) {
        return rules.ownDefaults().stream()
                .filter(config -> RETENTION.contains(config.name()) || COMPACTION.contains(config.name()))
                .collect(Collectors.toMap(
                        ConfigEntry::name, config -> config.value().replace("delete,compact", "compact,delete")));
    }

    /**
     * Compares this node's status with those of the others. The metadata leader also stores the result. Does not block.
     */
    public void update(NodeStatus own) {
        var members = own.configuration();
        var reported = new HashMap<>(Map.of(own.nodeId(), own.deletionDefaults()));
        monitor.statuses().stream()
                .filter(other -> members.has(other.nodeId()))
                .forEach(other -> reported.put(other.nodeId(), other.deletionDefaults()));
        stored().recording(reported, members::has).ifPresent(metadata::offerAsLeader);
        // Until a dispute is stored in the metadata, only the answers of a majority reveal it.
        long heard = members.voters().stream().filter(reported::containsKey).count();
        result = new Result(heard > members.voters().size() / 2, reported, members::has);
    }

    /** Whether the members agree on the retention of a topic. */
    public boolean allowRetention(TopicState topic) {
        return agreeOn(RETENTION, topic);
    }

    /** Whether the members agree on the compaction of a topic. */
    public boolean allowCompaction(TopicState topic) {
        return agreeOn(COMPACTION, topic);
    }

    private boolean agreeOn(Set<String> names, TopicState topic) {
        var now = result;
        return now.known
                && Stream.of(disputed(now), stored())
                        .flatMap(disputed -> disputed.values().keySet().stream())
                        .filter(names::contains)
                        .allMatch(name -> topic.configs().containsKey(name));
    }

    /**
     * The disputed defaults. The stored disputes are read again, because the metadata may have changed since the last
     * poll.
     */
    private DisputedDefaults disputed(Result polled) {
        return stored().with(polled.reported, polled.isMember);
    }

    private DisputedDefaults stored() {
        return DisputedDefaults.in(metadata.control());
    }

    /** A problem for each disputed default. */
    public List<Health.Reason> problems() {
        return disputed(result).values().entrySet().stream()
                .map(config ->
                        Problem.DEFAULTS_MISMATCH.reason(describe(config.getKey(), config.getValue()), List.of()))
                .toList();
    }

    private static String describe(String name, Map<Integer, String> nodes) {
        var values = nodes.entrySet().stream()
                .map(node -> node.getValue()
                        + (node.getKey() < 0 ? " on a node that has left" : " on node " + node.getKey()))
                .collect(Collectors.joining(", "));
        return "the default of " + name + " is " + values + "; it deletes no records meanwhile";
    }
}
