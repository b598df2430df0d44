package io.takhin.daemon.kafka.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.junit.jupiter.api.Test;

class QuotaHandlersTest {

    @Test
    void aQuotaForTheNameOfTheDefaultCanOnlyBeRemoved() {
        // Given
        var entity = new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, "*"));
        var set = new ClientQuotaAlteration(entity, List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1.0)));
        var remove =
                new ClientQuotaAlteration(entity, List.of(new ClientQuotaAlteration.Op("producer_byte_rate", null)));

        // Then
        assertThrows(InvalidRequestException.class, () -> QuotaHandlers.change(set));
        assertEquals("*", QuotaHandlers.change(remove).clientId());
    }
}
