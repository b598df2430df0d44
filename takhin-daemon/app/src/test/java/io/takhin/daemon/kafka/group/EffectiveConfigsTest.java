package io.takhin.daemon.kafka.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.config.ConfigLoader;
import io.takhin.common.config.ConfigSources;
import io.takhin.daemon.admin.FakeBackend;
import io.takhin.daemon.port.ClusterClock;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class EffectiveConfigsTest {

    @AfterEach
    void trustTheClock() {
        ClusterClock.SYSTEM.follow(null);
    }

    @Test
    void offsetsDoNotExpireWhileTheClockIsDisputed() {
        // Given
        var settings = ConfigLoader.load(new ConfigSources(null, true, Map.of("--data-dir", "unused"), Map.of()))
                .configuration()
                .groups();
        var config = EffectiveConfigs.of(new FakeBackend(), settings).coordinator();
        assertEquals(settings.offsetsRetention().toMillis(), config.offsetsRetentionMs());

        // When
        ClusterClock.SYSTEM.dispute();

        // Then
        assertTrue(config.offsetsRetentionMs() > System.currentTimeMillis());
    }
}
