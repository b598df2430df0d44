package io.takhin.daemon.app.settings;

import io.takhin.common.admin.member.NodeConfig.Setting;
import io.takhin.common.config.LoadedConfiguration;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.port.log.TopicConfigRules;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** The settings with which a node runs: those of its start, unless the cluster has stored a value that replaces one. */
public record EffectiveSettings(LoadedConfiguration loaded, TopicConfigRules rules) {

    /** The broker config that replaces {@code kafka.maxConnections}. */
    public static final String MAX_CONNECTIONS = "max.connections";

    /** The broker config that replaces {@code kafka.maxConnectionsPerAddress}. */
    public static final String MAX_CONNECTIONS_PER_ADDRESS = "max.connections.per.ip";

    /** All settings without secrets, in the order of the reference. */
    public List<Setting> in(MetadataImage image) {
        return loaded.values().stream()
                .map(value -> stored(value.key().path(), image)
                        .map(text -> Setting.redacted(value.key().path(), text, "cluster"))
                        .orElseGet(() -> Setting.redacted(value.key().path(), value.text(), value.origin())))
                .toList();
    }

    private Optional<String> stored(String key, MetadataImage image) {
        int node = loaded.configuration().node().id();
        var control = image.control();
        return switch (key) {
            case "kafka.maxConnections" -> control.number(node, MAX_CONNECTIONS).map(String::valueOf);
            case "kafka.maxConnectionsPerAddress" ->
                control.number(node, MAX_CONNECTIONS_PER_ADDRESS).map(String::valueOf);
            // This setting only seeds the defaults of a new cluster.
            case "topics.configs" ->
                image.clusterId().isEmpty()
                        ? Optional.empty()
                        : Optional.of(new TreeMap<>(rules.defaultsIn(control)).toString());
            default -> Optional.empty();
        };
    }
}
