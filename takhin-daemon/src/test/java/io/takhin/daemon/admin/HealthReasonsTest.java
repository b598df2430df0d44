package io.takhin.daemon.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.cluster.Health;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class HealthReasonsTest {

    @Test
    void countsTheReasonsOfACodeBeyondTheFirstFive() {
        // Given
        var reasons = new ArrayList<>(Collections.nCopies(30, new Health.Reason("node-down", "a node")));
        reasons.add(new Health.Reason("storage-full", "full"));

        // When
        var shown = HealthReasons.bounded(reasons);

        // Then
        assertEquals(reasons.subList(25, 31), shown.subList(0, 6));
        assertEquals(
                List.of(new Health.Reason("node-down", "and 25 more of this kind")), shown.subList(6, shown.size()));
    }

    @Test
    void cutsALongMessageBetweenWords() {
        var message = HealthReasons.bounded(List.of(new Health.Reason("c", "payroll-1 ".repeat(1000))))
                .getFirst()
                .message();

        assertTrue(message.length() <= HealthReasons.CHARS_MAX && message.endsWith(" payroll-1 ..."), message);
    }
}
