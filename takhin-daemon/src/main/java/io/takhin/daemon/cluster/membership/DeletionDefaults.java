package io.takhin.daemon.cluster.membership;

import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.cluster.Problem;
import io.takhin.common.file.DurableFiles;
import io.takhin.common.json.JsonFormatException;
import io.takhin.common.json.RecordJson;
import io.takhin.common.model.config.ConfigEntry;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.port.log.TopicConfigRules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the topic defaults that delete records between this node and the others. Each node reads them from its own
 * configuration.
 *
 * <p>The invariant: a default applies only if a majority of the voters has it and no other node contradicts it. A
 * contradiction outlasts restarts. It ends when the two agree, when more voters remain than contradicting nodes have
 * left, or when an operator deletes its file. Thread-safe, but one thread at a time calls {@link #update}.
 */
public final class DeletionDefaults {

    /** The file in the data directory that exists while other nodes' defaults differ. */
    public static final String FILE = "other-defaults.json";

    private static final Logger LOG = LoggerFactory.getLogger(DeletionDefaults.class);
    private static final Set<String> RETENTION = Set.of("cleanup.policy", "retention.ms", "retention.bytes");
    private static final Set<String> COMPACTION =
            Set.of("cleanup.policy", "delete.retention.ms", "min.compaction.lag.ms");

    private final Path file;
    private Others stored;
    private Others others;
    private volatile Result result = new Result(false, Map.of());

    /** The defaults of the nodes that differ, by their ids. */
    record Others(Map<String, Map<String, String>> nodes) {
        static final Others NONE = new Others(Map.of());
    }

    /** Whether a majority of the voters has answered, and a description of each topic config that differs. */
    private record Result(boolean known, Map<String, String> differences) {}

    /** Reads the contradictions that a data directory has stored. */
    public DeletionDefaults(Path directory) {
        this.file = directory.resolve(FILE);
        this.stored = read(file);
        this.others = stored;
    }

    private static Others read(Path file) {
        try {
            return Files.exists(file)
                    ? RecordJson.read(Files.readAllBytes(file), Others.class, RecordJson.Unknown.IGNORE)
                    : Others.NONE;
        } catch (IOException | JsonFormatException e) {
            LOG.atWarn().setCause(e).addKeyValue("file", file).log("The topic defaults of other nodes can't be read");
            return Others.NONE;
        }
    }

    /** The defaults that a node reports, by topic config. One for the whole cluster can be removed at any time. */
    public static Map<String, String> of(TopicConfigRules rules) {
        return rules.ownDefaults().stream()
                .filter(config -> RETENTION.contains(config.name()) || COMPACTION.contains(config.name()))
                .collect(Collectors.toMap(
                        ConfigEntry::name, config -> config.value().replace("delete,compact", "compact,delete")));
    }

    /**
     * Compares the defaults that nodes have last reported, by their ids and including this one. Blocks while it stores
     * a change.
     */
    public void update(int nodeId, NodeStatus.Configuration members, Map<Integer, Map<String, String>> reported) {
        if (!stored.equals(Others.NONE) && Files.notExists(file)) {
            stored = Others.NONE;
            others = Others.NONE;
        }
        var own = reported.getOrDefault(nodeId, Map.of());
        var nodes = new TreeMap<>(others.nodes);
        reported.forEach((id, defaults) -> {
            if (members.has(id)) {
                nodes.put(id.toString(), defaults);
            }
        });
        nodes.values().removeIf(own::equals);
        var former = nodes.keySet().stream()
                .filter(id -> !members.has(Integer.parseInt(id)))
                .toList();
        if (members.applied() && members.voters().size() > former.size()) {
            former.forEach(nodes::remove);
        }
        others = new Others(nodes);
        store();
        long heard = members.voters().stream().filter(reported::containsKey).count();
        result = new Result(heard > members.voters().size() / 2, differences(own, former));
    }

    private Map<String, String> differences(Map<String, String> own, List<String> former) {
        var differences = new TreeMap<String, String>();
        others.nodes.forEach((id, theirs) -> own.forEach((name, value) -> {
            if (!theirs.getOrDefault(name, value).equals(value)) {
                differences.put(
                        name,
                        name + " is " + value + ", but " + theirs.get(name) + " on node " + id
                                + (former.contains(id)
                                        ? ", which has left (to use this node's, delete " + file + ")"
                                        : ""));
            }
        }));
        return differences;
    }

    private void store() {
        if (others.equals(stored)) {
            return;
        }
        try {
            if (others.equals(Others.NONE)) {
                DurableFiles.delete(file);
            } else {
                DurableFiles.replace(file, RecordJson.toBytes(others));
            }
            stored = others;
        } catch (IOException e) {
            LOG.atDebug().setCause(e).log("The topic defaults of other nodes can't be stored yet");
        }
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
                && now.differences.keySet().stream()
                        .filter(names::contains)
                        .allMatch(name -> topic.configs().containsKey(name));
    }

    /** A problem if there are differences. */
    public List<Health.Reason> problems() {
        var differences = result.differences;
        return differences.isEmpty()
                ? List.of()
                : List.of(Problem.DEFAULTS_MISMATCH.reason(
                        "the default of " + String.join("; ", differences.values())
                                + "; topics without their own value keep their records meanwhile",
                        List.of()));
    }
}
