package io.takhin.daemon.app.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DefaultsMismatchTest {

    private final KafkaTopicConfigRules cluster = new KafkaTopicConfigRules(Map.of("retention.ms", "1000"));

    @Test
    void namesTheConfiguredValuesThatDifferAndThoseOfTheCluster() {
        // Given
        var configured = Map.of("retention.ms", "-1", "cleanup.policy", "delete");

        // When
        var warning = new DefaultsMismatch(configured, cluster).warning().orElseThrow();

        // Then
        assertTrue(warning.contains("retention.ms=1000"), warning);
        assertTrue(warning.startsWith("topics.configs has retention.ms=-1, which is ignored"), warning);
    }

    @Test
    void acceptsAConfigurationWithEqualValuesOrWithoutAny() {
        // When
        var equal = new DefaultsMismatch(Map.of("retention.ms", "01000", "cleanup.policy", "delete"), cluster);
        var empty = new DefaultsMismatch(Map.of(), cluster);

        // Then
        assertEquals(Optional.empty(), equal.warning());
        assertEquals(Optional.empty(), empty.warning());
    }
}
