package io.takhin.daemon.kafka.share;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.share.acknowledge.ShareAcknowledgementBatch;
import org.junit.jupiter.api.Test;

class AcknowledgementsTest {

    @Test
    void refusesMoreTypesThanAMemberCanHaveRecords() {
        // When, Then: the most locks, exceeded by the largest acquisition
        assertEquals(Optional.empty(), withTypes(20_001).problem(false));
        assertEquals(
                Optional.of("a range has more acknowledge types than a member can have records"),
                withTypes(900_000).problem(false));
    }

    private static Acknowledgements withTypes(int count) {
        var types = Collections.nCopies(count, AcknowledgeType.ACCEPT.id);
        return new Acknowledgements(Uuid.ONE_UUID, 0, List.of(new ShareAcknowledgementBatch(0, count - 1, types)));
    }
}
