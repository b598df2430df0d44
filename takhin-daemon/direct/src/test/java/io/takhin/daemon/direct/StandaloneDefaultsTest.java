package io.takhin.daemon.direct;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.daemon.core.metadata.ClusterControl;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.ConfigChange;
import io.takhin.daemon.port.RecordedFaults;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StandaloneDefaultsTest {

    @TempDir
    private Path data;

    @Test
    void keepsTheTopicDefaultsOfTheFirstStartUntilTheyAreChanged() throws IOException {
        // Given
        start(new KafkaTopicConfigRules(Map.of("max.message.bytes", "5000"))).close();
        var edited = new KafkaTopicConfigRules(Map.of("max.message.bytes", "6000"));

        // When
        try (var backend = start(edited)) {
            int afterRestart = edited.batchBytesMax(Map.of());
            var change = new ConfigChange(Map.of("message.max.bytes", "7000"), List.of());
            var _ = backend.alterNodeConfigs(ClusterControl.ALL_NODES, change, ChangeOptions.DEFAULT)
                    .join();

            // Then
            assertEquals(5000, afterRestart);
            assertEquals(7000, edited.batchBytesMax(Map.of()));
        }
    }

    private DirectBackend start(KafkaTopicConfigRules rules) throws IOException {
        var ports = DirectFixture.ports(data, DirectFixture.realLogs(data), rules, new RecordedFaults());
        return DirectBackend.open(DirectFixture.settings(), ports, (_, _) -> {});
    }
}
