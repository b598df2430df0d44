package io.takhin.daemon.app.health;

import io.takhin.daemon.port.log.TopicConfigRules;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Compares a node's {@code topics.configs} with the topic defaults of its cluster. The setting has an effect only at
 * the founding, so an operator who edits it later must be told. Thread-safe.
 *
 * @param configured the node's {@code topics.configs}; other defaults are not compared
 */
public record DefaultsMismatch(Map<String, String> configured, TopicConfigRules rules) {

    /**
     * The differences; empty if there are none. The warning has no command to copy, because the setting is usually the
     * outdated side, and its retention could delete records.
     */
    public Optional<String> warning() {
        if (configured.isEmpty()) {
            return Optional.empty();
        }
        // Effective values are compared, because a value can be written in several ways.
        var inEffect = settings(Map.of());
        var differing = settings(configured).stream()
                .filter(setting -> !inEffect.contains(setting))
                .toList();
        return differing.isEmpty()
                ? Optional.empty()
                : Optional.of("topics.configs has " + String.join(", ", differing)
                        + ", which is ignored: the cluster's defaults are " + String.join(", ", inEffect));
    }

    /** NAME=VALUE for each configured name, with the effective value for a topic that has these configs. */
    private List<String> settings(Map<String, String> topicConfigs) {
        return rules.effective(topicConfigs).stream()
                .filter(entry -> configured.containsKey(entry.name()))
                .map(entry -> entry.name() + "=" + entry.value())
                .toList();
    }
}
