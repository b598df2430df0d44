package io.takhin.daemon.port;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.cluster.Problem;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeConditionTest {

    @Test
    void cannotLeadWhileItsDiskHangs() {
        // When
        var stalled = NodeCondition.GOOD.with(List.of(Problem.STORAGE_STALLED.reason("")));

        // Then
        assertFalse(stalled.canLead());
        assertTrue(NodeCondition.GOOD.canLead());
    }

    @Test
    void isAProblemWhenItIsOld() {
        assertEquals(NodeCondition.GOOD, NodeCondition.GOOD.after(Duration.ofSeconds(14)));
        assertEquals(
                "node-not-serving",
                NodeCondition.GOOD
                        .after(Duration.ofSeconds(15))
                        .problems()
                        .getFirst()
                        .code());
    }
}
