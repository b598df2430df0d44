package io.takhin.daemon.port;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ListenerMismatchTest {

    private static final ClusterView.Node FIRST = node(1, "db1:9092", "sasl-ssl", null, true);

    private static ClusterView.Node node(
            int id, String kafka, @Nullable String security, @Nullable String external, boolean alive) {
        return new ClusterView.Node(
                id,
                "",
                kafka,
                "",
                true,
                alive,
                "",
                0,
                external == null ? Map.of() : Map.of("external", external),
                "",
                security == null ? Map.of() : Map.of("default", security));
    }

    @Test
    void aListenerIsLackingOnlyWhileAReachableNodeDoesNotHaveIt() {
        var added = node(2, "db2:9092", "sasl-ssl", "db2:9094", true);

        assertTrue(ListenerMismatch.isLacking("external", List.of(FIRST, added)));
        assertFalse(ListenerMismatch.isLacking("default", List.of(FIRST, added)));
        assertFalse(ListenerMismatch.isLacking("external", List.of(node(1, "db1:9092", null, null, false), added)));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "db2:9092|plaintext||node 2 serves Kafka clients with plaintext, but node 1 with sasl-ssl",
                "127.0.0.1:9092|sasl-ssl||can't reach a loopback address",
                "127.0.0.1:9092|||can't reach a loopback address",
                "db1:9092|sasl-ssl||nodes 1 and 2 both advertise db1:9092",
                "db2:9092|sasl-ssl|db2:9094|node 2 has the listener kafka.listeners.external, but node 1 does not",
            })
    void refusesAndReportsANodeThatClientsOfTheOthersCannotUse(
            String kafka, @Nullable String security, @Nullable String external, String expected) {
        // Given
        var second = node(2, kafka, security, external, true);

        // When
        var refusal = assertThrows(TakhinException.class, () -> ListenerMismatch.refuse(second, List.of(FIRST)));
        var reported = ListenerMismatch.among(List.of(second, FIRST)).orElseThrow();

        // Then
        assertEquals(ErrorCode.REFUSED, refusal.error().code());
        assertTrue(refusal.error().message().contains(expected), refusal.error().message());
        assertTrue(reported.contains(expected), reported);
    }

    @Test
    void acceptsANodeThatDoesNotReportItsProtocol() {
        assertEquals(Optional.empty(), ListenerMismatch.among(List.of(FIRST, node(2, "db2:9092", null, null, true))));
    }

    @Test
    void acceptsAReplacementAtTheAddressOfADeadNode() {
        var members = List.of(FIRST, node(2, "db2:9092", "sasl-ssl", null, false));

        assertDoesNotThrow(() -> ListenerMismatch.refuse(node(3, "db2:9092", "sasl-ssl", null, true), members));
    }

    @Test
    void acceptsANodeThatMatchesOneMemberDuringARollingChange() {
        var members = List.of(FIRST, node(2, "db2:9092", "plaintext", null, true));

        assertDoesNotThrow(() -> ListenerMismatch.refuse(node(3, "db3:9092", "sasl-ssl", null, true), members));
    }
}
