package io.takhin.daemon.app.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.member.NodeConfig.Setting;
import io.takhin.common.config.ConfigLoader;
import io.takhin.common.config.ConfigSources;
import io.takhin.daemon.core.metadata.ClusterControl;
import io.takhin.daemon.core.metadata.Decision;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.MetadataMachine;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class EffectiveSettingsTest {

    private static List<Setting> settings(Map<String, String> environment, MetadataCommand... commands) {
        var image = MetadataImage.EMPTY;
        for (var command : commands) {
            image = image.with(((Decision.Accepted) MetadataMachine.decide(image, command)).events());
        }
        var loaded = ConfigLoader.load(new ConfigSources(null, false, Map.of(), environment));
        return new EffectiveSettings(loaded, LogOptions.rules(loaded.configuration())).in(image);
    }

    @Test
    void showsWhatTheClusterHasStoredInsteadOfWhatTheNodeWasStartedWith() {
        // When
        var settings = settings(
                Map.of(
                        "TAKHIN_KAFKA_MAX_CONNECTIONS", "5",
                        "TAKHIN_KAFKA_MAX_CONNECTIONS_PER_ADDRESS", "4",
                        "TAKHIN_TOPICS_CONFIGS", "retention.ms=1000"),
                new MetadataCommand.FormatCluster("cluster", 1),
                new MetadataCommand.AlterNodeConfigs(
                        ClusterControl.ALL_NODES,
                        Map.of("max.connections", "7", "log.retention.ms", "2000"),
                        List.of()));

        // Then
        var expected = List.of(
                new Setting("kafka.maxConnections", "7", "cluster"),
                new Setting("kafka.maxConnectionsPerAddress", "4", "TAKHIN_KAFKA_MAX_CONNECTIONS_PER_ADDRESS"),
                new Setting("topics.configs", "{retention.ms=2000}", "cluster"));
        assertEquals(expected, expected.stream().filter(settings::contains).toList(), settings::toString);
    }

    @Test
    void removesSecretsFromUrls() {
        // When
        var shown = settings(Map.of("TAKHIN_OIDC_KEYS_URL", "https://app:hunter2@localhost/keys?token=hunter3"))
                .toString();

        // Then
        assertTrue(shown.contains("localhost/keys"), shown);
        assertFalse(shown.contains("hunter"), shown);
    }
}
