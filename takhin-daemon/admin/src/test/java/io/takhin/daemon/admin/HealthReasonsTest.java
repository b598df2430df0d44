package io.takhin.daemon.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.cluster.Problem;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class HealthReasonsTest {

    @Test
    void countsTheReasonsOfACodeBeyondTheFirstFive() {
        // Given
        var reasons = new ArrayList<>(Collections.nCopies(30, Problem.NODE_DOWN.reason("a node")));
        reasons.add(Problem.STORAGE_FULL.reason("full"));

        // When
        var shown = HealthReasons.bounded(reasons);

        // Then
        assertEquals(reasons.subList(25, 31), shown.subList(0, 6));
        assertEquals(
                List.of(Problem.NODE_DOWN.reason("and 25 more of this kind", List.of())),
                shown.subList(6, shown.size()));
    }

    @Test
    void cutsALongMessageBetweenWords() {
        var message = HealthReasons.bounded(List.of(Problem.NO_LEADER.reason("payroll-1 ".repeat(1000))))
                .getFirst()
                .message();

        assertTrue(message.length() <= HealthReasons.CHARS_MAX && message.endsWith(" payroll-1 ..."), message);
    }
}
