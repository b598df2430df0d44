package io.takhin.daemon.mirror;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.config.ConfigLoader;
import io.takhin.common.config.ConfigSources;
import io.takhin.common.config.HostPort;
import io.takhin.daemon.app.settings.KafkaNames;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import io.takhin.testing.Clone;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.server.common.MetadataVersion;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KafkaConfigTableTest {
    private static final String TOPIC = "topic:";

    private static Stream<String> names() throws IOException {
        var lines = Files.readAllLines(Path.of("src/test/resources/mirror/kafka-configs.txt"));
        assertTrue(
                lines.getFirst().endsWith(MetadataVersion.latestProduction().shortVersion() + ".0"),
                "add the configs of the new release of Kafka");
        return Stream.concat(
                lines.stream().skip(1), LogConfig.configNames().stream().map(TOPIC::concat));
    }

    private static Map<String, String> here() {
        var configuration = ConfigLoader.load(new ConfigSources(null, false, Map.of(), Map.of()))
                .configuration();
        return KafkaNames.withLimits(
                KafkaNames.of(configuration, new HostPort("db1", 9092), Map.of(), Path.of("logs")), configuration);
    }

    private static DescribeConfigsResourceResult config(String text, ConfigSource source) {
        var parts = text.split("=", 2);
        return new DescribeConfigsResourceResult()
                .setName(parts[0])
                .setValue(parts[1])
                .setConfigSource(source.id());
    }

    @Test
    void classifiesEveryConfigOfKafka() throws IOException {
        // When
        var unclassified = names().filter(name -> (name.startsWith(TOPIC)
                        ? KafkaConfigTable.ofTopic(name.substring(TOPIC.length()))
                        : KafkaConfigTable.ofBroker(name))
                .isEmpty());

        // Then
        assertEquals(List.of(), unclassified.toList());
        assertEquals(Optional.empty(), KafkaConfigTable.ofBroker("log.message.new.limit"));
    }

    @Test
    void hasAValueAndAKeyHereForEachConfigThatItCompares() throws IOException {
        // Given
        var compared = EnumSet.range(KafkaConfigTable.Rule.AT_LEAST, KafkaConfigTable.Rule.ENABLED);
        var here = here();
        var keys = Files.readAllLines(Clone.file("docs/reference/configuration.md"));

        // When
        var incomplete = names().filter(name -> KafkaConfigTable.ofBroker(name)
                .filter(row -> compared.contains(row.rule()))
                .filter(row -> !here.containsKey(name) || !keys.contains("### " + row.advice()))
                .isPresent());

        // Then
        assertEquals(List.of(), incomplete.toList());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        auto.create.topics.enable=true           | DEFAULT_CONFIG       | topics.autoCreate
        auto.create.topics.enable=false          | STATIC_BROKER_CONFIG |
        transaction.max.timeout.ms=3600000       | STATIC_BROKER_CONFIG | storage.maxTransactionTimeout
        transaction.max.timeout.ms=1000          | STATIC_BROKER_CONFIG |
        group.min.session.timeout.ms=10          | STATIC_BROKER_CONFIG | groups.minSessionTimeout
        transaction.two.phase.commit.enable=true | STATIC_BROKER_CONFIG | refused here
        delete.topic.enable=true                 | DEFAULT_CONFIG       |
        message.max.bytes=9000000                | STATIC_BROKER_CONFIG | topic set-defaults
        num.io.threads=99                        | STATIC_BROKER_CONFIG |
        """)
    void reportsWhatOnlyTheSourceAllows(String setting, ConfigSource source, String expected) {
        // When
        var note = SourceBrokers.difference(config(setting, source), here());

        // Then
        assertTrue(expected == null ? note.isEmpty() : note.orElse("").contains(expected), note::toString);
    }

    @ParameterizedTest
    @CsvSource({"0, true", "4, false"})
    void namesOldClientsIfTheSourceStillServesThem(short oldestFetch, boolean expected) {
        // Given
        var versions = new ApiVersionsResponseData();
        versions.apiKeys()
                .add(new ApiVersionsResponseData.ApiVersion()
                        .setApiKey(ApiKeys.FETCH.id)
                        .setMinVersion(oldestFetch));

        // When, Then
        assertEquals(expected, SourceBrokers.oldClients(versions).isPresent());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        difference=MAX                   | MAX | MAX
        difference=5                     | 5   | 5
        difference=5 before=MAX after=7  | 5   | 7
        before=MAX after=3600000         | MAX | 3600000
        difference=3600000 after=MAX     | 3600000 | 3600000
        """)
    void givesACopyTheTimestampLimitsOfEachRelease(String limits, String before, String after) {
        // Given
        var max = String.valueOf(Long.MAX_VALUE);
        var rules = new KafkaTopicConfigRules(Map.of());
        var values = new HashMap<String, String>();
        rules.effective(Map.of()).forEach(entry -> values.put(entry.name(), entry.value()));
        var configs = Stream.of(limits.split(" ", -1))
                .map(limit -> config(
                        "message.timestamp." + limit.replace("=", ".max.ms=").replace("MAX", max),
                        ConfigSource.DEFAULT_CONFIG))
                .toList();

        // When
        values.putAll(SourceConfigs.kept("events", configs, values, rules, new Notes()));

        // Then
        assertEquals(before.replace("MAX", max), values.get("message.timestamp.before.max.ms"));
        assertEquals(after.replace("MAX", max), values.get("message.timestamp.after.max.ms"));
    }
}
