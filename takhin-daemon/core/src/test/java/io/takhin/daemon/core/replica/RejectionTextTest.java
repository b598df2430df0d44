package io.takhin.daemon.core.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.Rejection.Reason;
import org.junit.jupiter.api.Test;

class RejectionTextTest {

    @Test
    void readsRejectionsOfAnyRelease() {
        // Given
        var rejection = new Rejection(Reason.NOT_LEADER, "ask\nnode 2");

        // When
        var same = RejectionText.parse(RejectionText.of(rejection));
        var newer = RejectionText.parse("QUOTA_EXCEEDED\ntoo much");

        // Then
        assertEquals(rejection, same);
        assertEquals(new Rejection(Reason.INTERNAL, "too much"), newer);
    }
}
