package io.takhin.daemon.core.metadata;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;

/**
 * The topic defaults in which nodes differ. They are stored like configs, so that they reach new nodes and outlast
 * restarts, removals and recoveries. A dispute ends only when all its nodes agree; only an operator removes those that
 * have left.
 *
 * @param values the value on each node by its id, by topic config. Nodes that have left get negative numbers, because
 *     their ids can be used again
 */
public record DisputedDefaults(Map<String, Map<Integer, String>> values) {

    /** The disputes that the metadata has. */
    public static DisputedDefaults in(ClusterControl control) {
        var values = new TreeMap<String, Map<Integer, String>>();
        control.configsOf(ClusterControl.DISPUTED_DEFAULTS).forEach((key, value) -> {
            int at = key.indexOf('@');
            values.computeIfAbsent(key.substring(0, at), _ -> new TreeMap<>())
                    .put(Integer.valueOf(key.substring(at + 1)), value);
        });
        return new DisputedDefaults(values);
    }

    /** The disputes after nodes have reported their defaults, given by node id. */
    public DisputedDefaults with(Map<Integer, Map<String, String>> reported, IntPredicate isMember) {
        var next = new TreeMap<String, Map<Integer, String>>();
        values.forEach((name, nodes) -> next.put(name, renumbered(nodes, isMember)));
        reported.forEach((id, defaults) -> defaults.forEach((name, value) ->
                next.computeIfAbsent(name, _ -> new TreeMap<>()).put(id, value)));
        next.values().removeIf(nodes -> Set.copyOf(nodes.values()).size() == 1);
        return new DisputedDefaults(next);
    }

    private static Map<Integer, String> renumbered(Map<Integer, String> nodes, IntPredicate isMember) {
        var next = new TreeMap<Integer, String>();
        var former = new TreeSet<String>();
        nodes.forEach((id, value) -> {
            if (isMember.test(id)) {
                next.put(id, value);
            } else {
                former.add(value);
            }
        });
        int number = 0;
        for (var value : former) {
            next.put(--number, value);
        }
        return next;
    }

    /** The command that stores such reports; empty if they change nothing. */
    public Optional<MetadataCommand.AlterNodeConfigs> recording(
            Map<Integer, Map<String, String>> reported, IntPredicate isMember) {
        var before = configs(_ -> true);
        var set = with(reported, isMember).configs(_ -> true);
        var remove =
                before.keySet().stream().filter(key -> !set.containsKey(key)).toList();
        set.entrySet().removeAll(before.entrySet());
        return set.isEmpty() && remove.isEmpty()
                ? Optional.empty()
                : Optional.of(new MetadataCommand.AlterNodeConfigs(ClusterControl.DISPUTED_DEFAULTS, set, remove));
    }

    /** The names of the configs whose removal gives up the defaults of the nodes that have left. */
    public List<String> ofFormerNodes(IntPredicate isMember) {
        return List.copyOf(configs(isMember.negate()).keySet());
    }

    private Map<String, String> configs(IntPredicate includes) {
        var configs = new TreeMap<String, String>();
        values.forEach((name, nodes) -> nodes.forEach((id, value) -> {
            if (includes.test(id)) {
                configs.put(name + "@" + id, value);
            }
        }));
        return configs;
    }
}
