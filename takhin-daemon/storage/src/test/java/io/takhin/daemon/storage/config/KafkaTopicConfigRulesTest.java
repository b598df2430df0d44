package io.takhin.daemon.storage.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.model.config.ConfigEntry;
import io.takhin.common.model.config.ConfigEntry.Source;
import io.takhin.daemon.core.metadata.ClusterControl;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class KafkaTopicConfigRulesTest {

    private final KafkaTopicConfigRules rules = new KafkaTopicConfigRules(Map.of("retention.ms", "1000"));

    @Test
    void acceptsWhatKafkaAccepts() {
        // Given
        var configs = Map.of("cleanup.policy", "compact,delete", "retention.ms", "-1", "compression.type", "zstd");

        // When
        var problem = rules.problem(configs);

        // Then
        assertEquals(Optional.empty(), problem);
    }

    @Test
    void explainsInvalidConfigs() {
        // Given
        var unknown = Map.of("retention.seconds", "1");
        var notANumber = Map.of("retention.ms", "soon");
        var outOfBounds = Map.of("segment.bytes", "10");
        var crossed = Map.of("min.compaction.lag.ms", "10", "max.compaction.lag.ms", "5");
        var tiered = Map.of("remote.storage.enable", "true");

        // When
        var problem = rules.problem(unknown);

        // Then
        assertTrue(problem.orElseThrow().contains("retention.seconds"));
        assertTrue(rules.problem(notANumber).orElseThrow().contains("retention.ms"));
        assertTrue(rules.problem(outOfBounds).orElseThrow().contains("segment.bytes"));
        assertTrue(rules.problem(crossed).orElseThrow().contains("max.compaction.lag.ms"));
        assertTrue(rules.problem(tiered).orElseThrow().contains("Tiered"));
        assertEquals(rules.problem(tiered), new KafkaTopicConfigRules(Map.of()).problem(tiered));
    }

    @Test
    void limitsWhatATopicCanCost() {
        // When
        var config = rules.logConfig(Map.of(
                "file.delete.delay.ms", "9223372036854775807",
                "retention.ms", "77"));

        // Then
        assertEquals(3_600_000, config.fileDeleteDelayMs);

        assertEquals(77, config.retentionMs);
    }

    @Test
    void listsAllConfigsWithTheirSources() {
        // Given
        var configs = Map.of("max.message.bytes", "2000");

        // When
        var effective = rules.effective(configs).stream()
                .collect(Collectors.toMap(ConfigEntry::name, entry -> entry, (a, _) -> a, TreeMap::new));

        // Then
        assertEquals("2000", effective.get("max.message.bytes").value());
        assertEquals(Source.TOPIC, effective.get("max.message.bytes").source());
        assertEquals("1000", effective.get("retention.ms").value());
        assertEquals(Source.CLUSTER, effective.get("retention.ms").source());
        assertEquals("10485760", effective.get("segment.index.bytes").value());
        assertEquals(Source.DEFAULT, effective.get("segment.index.bytes").source());
        assertEquals("delete", effective.get("cleanup.policy").value());
        assertFalse(effective.containsKey("internal.segment.bytes"));
        assertTrue(effective.values().stream()
                .noneMatch(entry -> entry.documentation().isBlank()));
    }

    @Test
    void rejectsInvalidDefaults() {
        // Given
        var wrong = Map.of("retention.ms", "-7");

        // When
        var refusal = assertThrows(IllegalArgumentException.class, () -> new KafkaTopicConfigRules(wrong));

        // Then
        assertTrue(refusal.getMessage().contains("retention.ms"));
    }

    @Test
    void storesDefaultsAsBrokerConfigsIfTheyCanBeDefaults() {
        // Given
        var defaults = Map.of("retention.ms", "5", "segment.ms", "60000", "cleanup.policy", "compact");

        // When
        var stored = rules.brokerConfigs(defaults);

        // Then
        assertEquals("5", stored.get("log.retention.ms"));
        assertEquals(defaults, rules.topicDefaults(stored));
        assertThrows(IllegalArgumentException.class, () -> rules.brokerConfigs(Map.of("deletion.protection", "true")));
    }

    @Test
    void aNegativeRetentionInHoursMeansNoLimit() {
        assertEquals(Map.of("retention.ms", "-1"), rules.topicDefaults(Map.of("log.retention.hours", "-1")));
    }

    @Test
    void ignoresTheInitialDefaultsOnceItHasTheMetadata() {
        // When
        rules.useDefaultsIn(ClusterControl.NONE);

        // Then
        assertEquals(604_800_000, rules.logConfig(Map.of()).retentionMs);
        assertEquals(Map.of("log.retention.ms", "1000"), rules.foundingConfigs());
    }

    @Test
    void rejectsLevelsOfZstdThatNeedHundredsOfMegabytes() {
        // When
        var highest = rules.problem(Map.of("compression.zstd.level", "19"));
        var tooHigh = rules.problem(Map.of("compression.zstd.level", "20"));

        // Then
        assertTrue(highest.isEmpty());
        assertTrue(tooHigh.orElseThrow().contains("compression.zstd.level"));
    }

    @Test
    void describesListsOfThrottledReplicasWithoutParsingThem() {
        // Given
        var configs = Map.of("leader.replication.throttled.replicas", "0:1,0:2");

        // When
        var described = rules.effective(configs).stream()
                .filter(entry -> configs.containsKey(entry.name()))
                .findFirst()
                .orElseThrow();

        // Then
        assertEquals("0:1,0:2", described.value());
        assertEquals(Source.TOPIC, described.source());
        assertEquals(List.of(), rules.logConfig(configs).leaderReplicationThrottledReplicas);
        assertTrue(rules.problem(Map.of("leader.replication.throttled.replicas", "all"))
                .isPresent());
    }

    @Test
    void sharesEqualConfigs() {
        // Given
        var first = rules.logConfig(Map.of("retention.ms", "5"));

        // When
        var second = rules.logConfig(new TreeMap<>(Map.of("retention.ms", "5")));

        // Then
        assertSame(first, second);
    }
}
