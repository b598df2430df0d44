package io.takhin.testcontainers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;
import org.testcontainers.containers.Network;

/** The settings of a container, which need no container engine. */
class TakhinContainerTest {

    private static TakhinContainer container() {
        return new TakhinContainer("takhin:0.2.0");
    }

    @Test
    void hasTheSameVariablesInEachRunSoThatItCanBeReused() {
        // Given
        var first = container();
        var second = container();

        // When
        first.configure();
        second.configure();

        // Then
        assertEquals(first.getEnvMap(), second.getEnvMap());
        assertThrows(IllegalStateException.class, first::getNetworkBootstrapServers);
    }

    @Test
    void advertisesItsAliasInANetwork() {
        // Given
        var container = container().withNetwork(Network.newNetwork()).withNetworkAliases("broker");

        // When
        container.configure();

        // Then
        assertEquals("broker:29092", container.getEnvMap().get("TAKHIN_KAFKA_LISTENERS_NETWORK_ADVERTISED"));
    }
}
