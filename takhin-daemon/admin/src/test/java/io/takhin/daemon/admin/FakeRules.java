package io.takhin.daemon.admin;

import io.takhin.common.model.config.ConfigEntry;
import io.takhin.daemon.core.metadata.ClusterControl;
import io.takhin.daemon.port.log.TopicConfigRules;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Two configs: a duration and a size. */
final class FakeRules implements TopicConfigRules {

    private static final Map<String, String> DEFAULTS =
            Map.of("max.message.bytes", "1048588", "retention.ms", "604800000");

    @Override
    public Optional<String> problem(Map<String, String> configs) {
        return configs.keySet().stream()
                .filter(name -> !DEFAULTS.containsKey(name))
                .findFirst()
                .map(name -> "unknown config " + name);
    }

    @Override
    public Map<String, String> topicDefaults(Map<String, String> brokerConfigs) {
        var value = brokerConfigs.get("log.retention.ms");
        return value == null ? Map.of() : Map.of("retention.ms", value);
    }

    @Override
    public Map<String, String> brokerConfigs(Map<String, String> topicDefaults) {
        var value = topicDefaults.get("retention.ms");
        return value == null ? Map.of() : Map.of("log.retention.ms", value);
    }

    @Override
    public Map<String, String> brokerNames() {
        return Map.of("log.retention.ms", "retention.ms");
    }

    @Override
    public Map<String, String> foundingConfigs() {
        return Map.of();
    }

    @Override
    public void useDefaultsIn(ClusterControl control) {
        // The defaults of this fake never change.
    }

    @Override
    public List<ConfigEntry> effective(Map<String, String> configs) {
        return DEFAULTS.keySet().stream()
                .sorted()
                .map(name -> new ConfigEntry(
                        name,
                        configs.getOrDefault(name, DEFAULTS.get(name)),
                        configs.containsKey(name) ? ConfigEntry.Source.TOPIC : ConfigEntry.Source.DEFAULT,
                        "A config."))
                .toList();
    }

    @Override
    public int batchBytesMax(Map<String, String> configs) {
        return Integer.parseInt(configs.getOrDefault("max.message.bytes", "1048588"));
    }
}
