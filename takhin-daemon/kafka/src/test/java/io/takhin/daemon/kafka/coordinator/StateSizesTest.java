package io.takhin.daemon.kafka.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.metadata.MetadataEvent;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.ReplicaAssignment;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.kafka.coordinator.ClientAllowances.Client;
import io.takhin.daemon.memory.StateLimit;
import io.takhin.daemon.port.Backend;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class StateSizesTest {

    private static final Duration HOUR = Duration.ofHours(1);

    private StateSizes sizes;

    @BeforeEach
    void start() {
        var state = new TopicState(
                new TopicId(1, 2), "state", List.of(0), 1, new TreeMap<>(), 5, new ReplicaAssignment(List.of()));
        var metadata = MetadataImage.EMPTY.with(new MetadataEvent.TopicCreated(state));
        var backend = (Backend) Proxy.newProxyInstance(
                Backend.class.getClassLoader(), new Class<?>[] {Backend.class}, (_, _, _) -> metadata);
        var topic = new CoordinatorTopic(backend, new KafkaTopicConfigRules(Map.of()), "state", 1, Map.of());
        sizes = new StateSizes(topic, new StateLimit("test", 1000), (_, _) -> 1);
        sizes.begin(0);
    }

    private String join(String group, long bytes) {
        return sizes.admit(
                        new StateSizes.Growth(group, bytes, () -> false),
                        () -> CompletableFuture.completedFuture("joined"),
                        () -> "refused")
                .join();
    }

    @Test
    void leavesMemoryToOtherGroupsWhenOneHasManyMembersWithoutRecords() {
        // Given
        for (int member = 0; member < 6; member++) {
            assertEquals("joined", join("large", 100));
            sizes.reserve("large", "member-" + member, 100, HOUR);
        }

        // Then
        assertEquals("refused", join("large", 100));
        assertEquals("joined", join("small", 100));
    }

    /** Creates groups of 10 bytes until one is refused; returns their number. */
    private int flood(String origin, IntUnaryOperator clientId) {
        for (int n = 0; ; n++) {
            var group = origin + "-" + clientId.applyAsInt(n) + "-" + n;
            var client = Optional.of(new Client(origin, clientId.applyAsInt(n)));
            var growth = new StateSizes.Growth(group, 10, () -> false, client);
            if (!sizes.admit(growth, () -> CompletableFuture.completedFuture(true), () -> false)
                    .join()) {
                return n;
            }
            sizes.reserve(group, "member", 10, HOUR);
        }
    }

    @Test
    void admitsNewGroupsOfOthersAfterAClientHasCreatedGroupsWithoutEnd() {
        assertEquals(82, flood("a", _ -> 1));
        assertEquals(2, flood("a", _ -> 2), "another client id");
        assertEquals(0, flood("a", _ -> 3), "the allowance of the address is used up");
        assertEquals(4, flood("b", n -> n), "another address, with changing client ids");
        assertEquals(2, flood("c", n -> n), "the rest is for existing groups");
    }

    @Test
    void renewsAllowancesWhenTheStateHasShrunk() {
        // Given
        sizes.reserve("old", "member", 800, HOUR);
        assertEquals(2, flood("a", _ -> 1));

        // When
        sizes.reserve("old", "member", 0, HOUR);
        assertEquals("joined", join("any", 10));
        sizes.reserve("old", "member", 780, HOUR);

        // Then
        assertEquals(2, flood("a", _ -> 1));
    }

    @Test
    void countsRequestsInProgress() {
        // Given
        var pending = new CompletableFuture<String>();
        var _ = sizes.admit(new StateSizes.Growth("large", 600, () -> false), () -> pending, () -> "refused");

        // When
        var during = join("large", 100);
        pending.complete("joined");

        // Then
        assertEquals("refused", during);
        assertEquals("joined", join("large", 100));
    }
}
