package io.takhin.daemon.cluster.membership;

import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.cluster.Problem;
import io.takhin.common.model.config.ConfigEntry;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.port.log.TopicConfigRules;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * How the topic defaults that delete records differ between this node and the other members. Each node reads them from
 * its own configuration, so none acts on a default that another contradicts. Immutable.
 *
 * @param known whether the defaults of a majority of the voters are known
 * @param differences a description for each topic config that differs
 */
public record DeletionDefaults(boolean known, Map<String, String> differences) {

    /** Before the first comparison. */
    public static final DeletionDefaults UNKNOWN = new DeletionDefaults(false, Map.of());

    private static final Set<String> RETENTION = Set.of("cleanup.policy", "retention.ms", "retention.bytes");
    private static final Set<String> COMPACTION =
            Set.of("cleanup.policy", "delete.retention.ms", "min.compaction.lag.ms");

    /** The defaults that a node reports, by topic config. One for the whole cluster can be removed at any time. */
    public static Map<String, String> of(TopicConfigRules rules) {
        return rules.ownDefaults().stream()
                .filter(config -> RETENTION.contains(config.name()) || COMPACTION.contains(config.name()))
                .collect(Collectors.toMap(
                        ConfigEntry::name, config -> config.value().replace("delete,compact", "compact,delete")));
    }

    /** Compares this node's status with the last ones of other nodes, of which only members count. */
    public static DeletionDefaults compare(NodeStatus own, Collection<NodeStatus> others) {
        var differences = new TreeMap<String, String>();
        others.stream()
                .filter(other -> own.configuration().has(other.nodeId()))
                .forEach(other -> own.deletionDefaults().forEach((name, value) -> {
                    var theirs = other.deletionDefaults().getOrDefault(name, value);
                    if (!theirs.equals(value)) {
                        differences.put(name, name + " is " + value + ", but " + theirs + " on node " + other.nodeId());
                    }
                }));
        var voters = own.configuration().voters();
        long heard = voters.stream()
                .filter(id -> id == own.nodeId() || others.stream().anyMatch(other -> other.nodeId() == id))
                .count();
        return new DeletionDefaults(heard > voters.size() / 2, differences);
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
        return known
                && differences.keySet().stream()
                        .filter(names::contains)
                        .allMatch(name -> topic.configs().containsKey(name));
    }

    /** A problem if there are differences. */
    public List<Health.Reason> problems() {
        return differences.isEmpty()
                ? List.of()
                : List.of(Problem.DEFAULTS_MISMATCH.reason(
                        "the default of " + String.join("; ", differences.values())
                                + "; topics without their own value keep their records meanwhile",
                        List.of()));
    }
}
