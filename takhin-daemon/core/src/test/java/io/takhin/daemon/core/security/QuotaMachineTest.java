package io.takhin.daemon.core.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.security.SecurityChange.AlterQuota;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QuotaMachineTest {

    @ParameterizedTest
    @CsvSource({
        "0:0:0:0:0:0:0:1,::1",
        "2001:db8:0:0:1:0:0:0,2001:db8:0:0:1::",
        "20:0:0:1:0:0:a0:1,20::1:0:0:a0:1",
        "1:0:2:3:4:5:6:7,1:0:2:3:4:5:6:7",
        "10.0.0.1,10.0.0.1"
    })
    void showsAnAddressInItsUsualForm(String stored, String shown) {
        assertEquals(
                shown,
                new ClientQuota(null, null, stored, new TreeMap<>()).view().address());
    }

    private SecurityState state = SecurityState.NONE;

    private Outcome<SecurityState> decide(AlterQuota change) {
        return SecurityMachine.decide(state, change, "c2VjcmV0");
    }

    private void apply(AlterQuota change) {
        if (decide(change) instanceof Outcome.Done<SecurityState>(var next)) {
            state = next;
        } else {
            throw new AssertionError(change + " was rejected");
        }
    }

    private void assertInvalid(AlterQuota change) {
        var rejected = assertInstanceOf(Outcome.Rejected.class, decide(change), change::toString);
        assertEquals(Rejection.Reason.INVALID_REQUEST, rejected.rejection().reason());
    }

    @Test
    void changesTheLimitsOfTheSameClients() {
        // Given
        apply(new AlterQuota("shop", null, null, Map.of("producer_byte_rate", 10.0), List.of()));
        apply(new AlterQuota("shop", "", null, Map.of("producer_byte_rate", 20.0), List.of()));

        // When
        apply(new AlterQuota(
                "shop",
                null,
                null,
                Map.of("consumer_byte_rate", 30.0),
                List.of("producer_byte_rate", "request_percentage")));

        // Then
        assertEquals(
                List.of(Map.of("consumer_byte_rate", 30.0), Map.of("producer_byte_rate", 20.0)),
                state.quotas().stream().map(ClientQuota::limits).toList());

        // When
        apply(new AlterQuota("shop", null, null, Map.of(), List.of("consumer_byte_rate")));
        apply(new AlterQuota("shop", "", null, Map.of(), List.of("producer_byte_rate")));

        // Then: as before there were quotas
        assertEquals(List.of(), state.quotas());
    }

    @Test
    void refusesInvalidQuotas() {
        // Then
        assertInvalid(new AlterQuota(null, null, null, Map.of("producer_byte_rate", 1.0), List.of()));
        assertInvalid(new AlterQuota("a", null, "10.0.0.1", Map.of("producer_byte_rate", 1.0), List.of()));
        assertInvalid(new AlterQuota(null, null, "10.0.0.1", Map.of("producer_byte_rate", 1.0), List.of()));
        assertInvalid(new AlterQuota("a", null, null, Map.of("connection_creation_rate", 1.0), List.of()));
        assertInvalid(new AlterQuota("a", null, null, Map.of(), List.of("unknown")));
        for (double value : new double[] {0, -1, 1.5, Double.NaN, Double.POSITIVE_INFINITY}) {
            assertInvalid(new AlterQuota("a", null, null, Map.of("producer_byte_rate", value), List.of()));
        }
        apply(new AlterQuota("a", null, null, Map.of("request_percentage", 1.5), List.of()));
    }
}
