package io.takhin.daemon.kafka.config;

import io.takhin.common.model.config.ConfigEntry;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.kafka.api.KafkaErrors;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.ConfigChange;
import io.takhin.daemon.port.Metadata;
import io.takhin.daemon.port.log.TopicConfigRules;
import io.takhin.daemon.port.security.Caller;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicConfigs;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.server.config.ServerTopicConfigSynonyms;

/** The configs of topics. */
public record TopicConfigs(Metadata backend, TopicConfigRules rules) implements ResourceConfigs {

    @Override
    public ConfigResource.Type type() {
        return ConfigResource.Type.TOPIC;
    }

    @Override
    public Outcome<List<DescribedConfig>> describe(String resource) {
        return backend.metadata().existing(resource).map(this::describe);
    }

    @Override
    public Function<String, Outcome<List<DescribedConfig>>> describeMany() {
        var known = new HashMap<Map<String, String>, List<DescribedConfig>>();
        return name -> backend.metadata()
                .existing(name)
                .map(topic -> known.computeIfAbsent(topic.configs(), _ -> describe(topic)));
    }

    @Override
    public CompletableFuture<Outcome<List<DescribedConfig>>> newest(String resource) {
        return backend.topic(resource, ChangeOptions.DEFAULT.timeout())
                .thenApply(outcome -> outcome.map(this::describe));
    }

    private List<DescribedConfig> describe(TopicState topic) {
        var defaults = rules.effective(Map.of()).stream()
                .collect(Collectors.toUnmodifiableMap(ConfigEntry::name, entry -> entry));
        return rules.effective(topic.configs()).stream()
                .map(entry -> describe(entry, defaults))
                .toList();
    }

    private static DescribedConfig describe(ConfigEntry entry, Map<String, ConfigEntry> defaults) {
        var synonyms = new ArrayList<DescribedConfig.Synonym>();
        if (entry.source() == ConfigEntry.Source.TOPIC) {
            synonyms.add(new DescribedConfig.Synonym(entry.name(), entry.value(), ConfigSource.TOPIC_CONFIG));
        }
        var fallback = defaults.get(entry.name());
        if (fallback != null) {
            synonyms.add(
                    new DescribedConfig.Synonym(serverName(entry.name()), fallback.value(), source(fallback.source())));
        }
        return new DescribedConfig(
                entry.name(),
                entry.value(),
                source(entry.source()),
                ConfigTypes.ofTopicConfig(entry.name()),
                false,
                entry.documentation(),
                synonyms);
    }

    /** The name of the broker config that sets a topic config's default. */
    static String serverName(String topicConfig) {
        var names = ServerTopicConfigSynonyms.ALL_TOPIC_CONFIG_SYNONYMS.get(topicConfig);
        return names == null || names.isEmpty() ? topicConfig : names.get(0).name();
    }

    static ConfigSource source(ConfigEntry.Source source) {
        return switch (source) {
            case TOPIC -> ConfigSource.TOPIC_CONFIG;
            case CLUSTER -> ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG;
            case DEFAULT -> ConfigSource.DEFAULT_CONFIG;
        };
    }

    /** The configs of a new topic for a CreateTopics response. */
    public List<CreatableTopicConfigs> ofNewTopic(TopicState topic) {
        return rules.effective(topic.configs()).stream()
                .map(entry -> new CreatableTopicConfigs()
                        .setName(entry.name())
                        .setValue(entry.value())
                        .setConfigSource(source(entry.source()).id()))
                .toList();
    }

    @Override
    public CompletableFuture<ApiError> alter(
            Caller caller, String resource, ConfigChange change, boolean validateOnly) {
        var options = new ChangeOptions(validateOnly, ChangeOptions.DEFAULT.timeout());
        return backend.alterConfigs(resource, change, options).thenApply(KafkaErrors::of);
    }
}
