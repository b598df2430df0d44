package io.takhin.daemon.port;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class NodeConditionTest {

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
