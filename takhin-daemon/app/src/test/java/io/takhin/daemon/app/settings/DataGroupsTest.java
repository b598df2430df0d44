package io.takhin.daemon.app.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.config.DataSize;
import io.takhin.common.config.HostPort;
import io.takhin.common.config.RaftConfig;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DataGroupsTest {

    @ParameterizedTest
    @CsvSource({
        "0,  3, 2,  1",
        "0,  3, 3,  1",
        "0,  3, 4,  3",
        "0,  1, 4,  3",
        "0, 99, 4, 64",
        "0,  0, 8,  1",
        "5,  3, 2,  5",
    })
    void givesEachLeaderOneWhereThereAreCoresForIt(int asked, int leaders, int cores, int expected) {
        // Given
        var raft = new RaftConfig(
                true,
                HostPort.parse("127.0.0.1:7000"),
                "",
                List.of(),
                false,
                asked,
                "",
                Duration.ofMinutes(15),
                DataSize.parse("100MiB"),
                Duration.ofMillis(600));

        // When
        int groups = DataGroups.of(raft, leaders, cores);

        // Then
        assertEquals(expected, groups);
    }
}
