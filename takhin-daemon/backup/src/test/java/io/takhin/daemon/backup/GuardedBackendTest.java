package io.takhin.daemon.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.admin.FakeBackend;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.metadata.ClusterControl;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.ConfigChange;
import io.takhin.daemon.port.NewTopic;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GuardedBackendTest {

    @Test
    void forwardsEveryMethodOfThePortIncludingThoseWithADefault() {
        // When
        var inherited = Stream.of(GuardedBackend.class.getMethods())
                .filter(java.lang.reflect.Method::isDefault)
                .map(Object::toString)
                .toList();

        // Then
        assertEquals(List.of(), inherited);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void remembersAChangeThatGotNoRestorePoint(boolean stored) {
        // Given
        var fake = new FakeBackend();
        var backend = new GuardedBackend(
                fake,
                new AppendGate(),
                new AppendPauses(fake),
                _ -> CompletableFuture.completedFuture(stored),
                Duration.ofSeconds(1));
        backend.createTopic(new NewTopic("orders", 2, 1, Map.of()), ChangeOptions.DEFAULT)
                .join();
        var topic = backend.metadata().topic("orders").orElseThrow();

        // When
        backend.trim(topic.partition(1), 0, ChangeOptions.DEFAULT).join();

        // Then
        assertEquals(!stored, backend.wasChangedWithoutRestorePoint(topic.id(), 1));
        assertFalse(backend.wasChangedWithoutRestorePoint(topic.id(), 0));

        for (var config : List.of("retention.ms", "segment.ms")) {
            // When
            backend.alterConfigs("orders", new ConfigChange(Map.of(config, "1000"), List.of()), ChangeOptions.DEFAULT)
                    .join();

            // Then
            assertEquals(
                    !stored && config.equals("retention.ms"), backend.wasChangedWithoutRestorePoint(topic.id(), -1));

            // When
            var change = new ConfigChange(Map.of("log." + config, "1000"), List.of());
            backend.alterNodeConfigs(ClusterControl.ALL_NODES, change, ChangeOptions.DEFAULT)
                    .join();

            // Then
            assertEquals(!stored && config.equals("retention.ms"), backend.wasChangedWithoutRestorePoint(null, -1));
        }

        // When
        backend.delete("orders", ChangeOptions.DEFAULT).join();

        // Then
        assertEquals(!stored, backend.wasChangedWithoutRestorePoint(topic.id(), -1));
    }

    @Test
    void deletesOnlyTheTopicThatTheRestorePointWasTakenFor() {
        // Given a deletion that waits for its restore point
        var fake = new FakeBackend();
        var stored = new CompletableFuture<Boolean>();
        var backend =
                new GuardedBackend(fake, new AppendGate(), new AppendPauses(fake), _ -> stored, Duration.ofSeconds(1));
        var orders = new NewTopic("orders", 1, 1, Map.of());
        fake.createTopic(orders, ChangeOptions.DEFAULT).join();
        var deletion = backend.delete("orders", ChangeOptions.DEFAULT);

        // When
        fake.delete("orders", ChangeOptions.DEFAULT).join();
        fake.createTopic(orders, ChangeOptions.DEFAULT).join();
        stored.complete(true);

        // Then
        assertInstanceOf(Outcome.Rejected.class, deletion.join());
        assertTrue(fake.metadata().topic("orders").isPresent());
    }
}
