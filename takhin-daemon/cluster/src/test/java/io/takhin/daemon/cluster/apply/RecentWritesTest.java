package io.takhin.daemon.cluster.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecentWritesTest {

    private static final PartitionId PARTITION = new PartitionId(new TopicId(1, 2), 0);
    private static final long SECOND = 1_000_000_000;

    private final RecentWrites writes = new RecentWrites();

    @ParameterizedTest
    @ValueSource(ints = {5, 600, 86_400})
    void aSteadyRateGivesTenMinutesOfItHoweverOftenItIsRead(int everySeconds) {
        var sums = writes.read(0);

        for (long second = everySeconds; second <= 86_400; second += everySeconds) {
            writes.add(PARTITION, 1000L * everySeconds);
            sums = writes.read(second * SECOND);
        }

        assertEquals(600_000, sums.get(PARTITION), 1000);
    }

    @Test
    void neitherTheReplayAtTheStartNorOldWritesCount() {
        writes.add(PARTITION, 1 << 30);
        assertEquals(Map.of(), writes.read(0));

        writes.add(PARTITION, 1 << 30);
        writes.read(SECOND);

        assertEquals(Map.of(), writes.read(86_400 * SECOND));
    }
}
