package io.takhin.cli.topic;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.CliRun;
import io.takhin.cli.fake.FakeAdminClient;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.topic.TopicDescription;
import java.util.List;
import org.junit.jupiter.api.Test;

class TopicDescribeTest {

    @Test
    void showsNoOffsetsAndNoSizeOfAnUnavailablePartition() {
        // Given
        var nodes = List.of("4");
        var partitions = List.of(
                new TopicDescription.Partition(0, 0, "4", 1, nodes, nodes, 0, 7, 7, 512, List.of(), null, null),
                new TopicDescription.Partition(
                        1, 1, null, 1, List.of("5"), List.of(), -1, -1, -1, 0, List.of(), null, null));
        var cli = new CliRun(new FakeAdminClient()
                .answer(
                        AdminMethods.TOPIC_DESCRIBE,
                        new TopicDescription("orders", "id", 1, 0, partitions, List.of(), null, null)));

        // When
        var code = cli.run("topic", "describe", "orders");

        // Then
        assertEquals(ExitCode.OK, code, cli::err);
        var lines = cli.out()
                .lines()
                .map(line -> line.strip().replaceAll(" +", " "))
                .toList();
        assertTrue(lines.containsAll(List.of("0 4 4 4 0 7 512 B", "1 none 5 - - -")), cli::out);
        assertTrue(cli.out().contains("512 B, without 1 unavailable partition"), cli::out);
    }
}
