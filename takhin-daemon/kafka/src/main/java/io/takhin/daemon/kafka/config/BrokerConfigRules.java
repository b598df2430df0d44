package io.takhin.daemon.kafka.config;

import io.takhin.daemon.core.metadata.ClusterControl;
import io.takhin.daemon.port.ConfigChange;
import io.takhin.daemon.port.log.TopicConfigRules;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;

/**
 * Determines which broker configs can be changed at runtime. Cluster-wide: topic defaults, connection limits and
 * throttles. For a single node: no topic defaults, because topics have the same defaults on all nodes.
 */
final class BrokerConfigRules {

    /** Limits of a node's connections. */
    private static final Set<String> CONNECTIONS = Set.of("max.connections", "max.connections.per.ip");

    /** The configs that kafka-reassign-partitions sets (KIP-73). Only the node that receives a copy is throttled. */
    private static final Set<String> THROTTLES =
            Set.of(ClusterControl.COPY_THROTTLE, "leader.replication.throttled.rate");

    private final TopicConfigRules topics;
    private final Set<String> fixed;

    /**
     * Creates the rules.
     *
     * @param fixed names of the node's configs; those that aren't dynamic are set in its configuration file
     */
    BrokerConfigRules(TopicConfigRules topics, Set<String> fixed) {
        this.topics = topics;
        this.fixed = Set.copyOf(fixed);
    }

    boolean isDynamic(String name) {
        return CONNECTIONS.contains(name)
                || THROTTLES.contains(name)
                || topics.brokerNames().containsKey(name);
    }

    ConfigType typeOf(String name) {
        if (CONNECTIONS.contains(name)) {
            return ConfigType.INT;
        }
        if (THROTTLES.contains(name)) {
            return ConfigType.LONG;
        }
        var topicConfig = topics.brokerNames().get(name);
        return topicConfig == null ? ConfigType.STRING : ConfigTypes.ofTopicConfig(topicConfig);
    }

    /** Validates a cluster-wide change, given the current cluster-wide configs {@code now}. */
    Optional<ApiError> problemForAll(ConfigChange change, Map<String, String> now) {
        var after = new TreeMap<>(now);
        after.putAll(change.set());
        change.remove().forEach(after::remove);
        return common(change).or(() -> problemOfDefaults(after));
    }

    private Optional<ApiError> problemOfDefaults(Map<String, String> brokerConfigs) {
        try {
            return topics.problem(topics.topicDefaults(brokerConfigs))
                    .map(problem -> new ApiError(Errors.INVALID_CONFIG, problem));
        } catch (IllegalArgumentException e) {
            return Optional.of(new ApiError(Errors.INVALID_CONFIG, e.getMessage()));
        }
    }

    /** Validates a change for a single node. */
    Optional<ApiError> problemForOne(ConfigChange change) {
        return change.set().keySet().stream()
                .filter(topics.brokerNames()::containsKey)
                .sorted()
                .findFirst()
                .map(name -> new ApiError(
                        Errors.INVALID_REQUEST,
                        "config " + name + " applies to all nodes: set it as the cluster's default, without a"
                                + " broker's id"))
                .or(() -> common(change));
    }

    private Optional<ApiError> common(ConfigChange change) {
        for (var set : new TreeMap<>(change.set()).entrySet()) {
            var name = set.getKey();
            if (!isDynamic(name)) {
                return Optional.of(
                        fixed.contains(name)
                                ? new ApiError(
                                        Errors.INVALID_REQUEST,
                                        "config " + name + " can't be changed at runtime: it is set in the"
                                                + " configuration file; edit the file and restart the node")
                                : new ApiError(Errors.INVALID_CONFIG, "unknown broker config " + name));
            }
            if (THROTTLES.contains(name) && !set.getValue().trim().matches("[1-9][0-9]{0,17}")) {
                return Optional.of(new ApiError(
                        Errors.INVALID_CONFIG,
                        "config " + name + " must be a positive number of bytes per second, not " + set.getValue()));
            }
            if (CONNECTIONS.contains(name) && !set.getValue().trim().matches("[1-9][0-9]{0,6}")) {
                return Optional.of(new ApiError(
                        Errors.INVALID_CONFIG,
                        "config " + name + " must be a number from 1 to 9999999, not " + set.getValue()));
            }
        }
        return Optional.empty();
    }
}
