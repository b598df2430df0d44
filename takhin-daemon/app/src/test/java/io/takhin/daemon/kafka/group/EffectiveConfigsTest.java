package io.takhin.daemon.kafka.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.config.ConfigLoader;
import io.takhin.common.config.ConfigSources;
import io.takhin.common.config.ConsumerGroupsConfig;
import io.takhin.daemon.kafka.coordinator.MajorityTime;
import io.takhin.daemon.port.Backend;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class EffectiveConfigsTest {

    private static final long MONTH_MS = Duration.ofDays(30).toMillis();

    private final ConsumerGroupsConfig settings = ConfigLoader.load(
                    new ConfigSources(null, true, Map.of("--data-dir", "unused"), Map.of()))
            .configuration()
            .groups();

    @Test
    void offsetsAreKeptLongerByTheTimeThatTheClockIsAhead() {
        // Given
        var backend = withMajorityTime(System.currentTimeMillis() - MONTH_MS);

        // When
        long retentionMs = EffectiveConfigs.of(backend, settings).coordinator().offsetsRetentionMs();

        // Then
        long extraMs = retentionMs - settings.offsetsRetention().toMillis();
        assertEquals(30, Math.round((double) extraMs / Duration.ofDays(1).toMillis()));
    }

    @Test
    void offsetsDoNotExpireWhileNoMajorityAnswers() {
        // Given
        var backend = withMajorityTime(0);

        // When
        long retentionMs = EffectiveConfigs.of(backend, settings).coordinator().offsetsRetentionMs();

        // Then
        assertTrue(retentionMs > System.currentTimeMillis());
    }

    @Test
    void aClockThatIsBehindDoesNotShortenTheRetentionOfOffsets() {
        // Given
        long majorityMs = System.currentTimeMillis() + MONTH_MS;
        var backend = withMajorityTime(majorityMs);

        // When
        long commitMs = MajorityTime.orLater(backend).milliseconds();
        long retentionMs = EffectiveConfigs.of(backend, settings).coordinator().offsetsRetentionMs();

        // Then
        assertEquals(majorityMs, commitMs);
        assertEquals(settings.offsetsRetention().toMillis(), retentionMs);
    }

    private static Backend withMajorityTime(long timeMs) {
        return (Backend) Proxy.newProxyInstance(
                Backend.class.getClassLoader(), new Class<?>[] {Backend.class}, (_, _, _) -> timeMs);
    }
}
