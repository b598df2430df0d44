package io.takhin.cli.topic;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.CliRun;
import io.takhin.cli.fake.FakeAdminClient;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.error.AdminError;
import io.takhin.common.error.ErrorCode;
import io.takhin.daemon.core.metadata.OwnConfig;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.junit.jupiter.api.Test;

class TopicConfigsTest {

    @Test
    void hasOnlyNamesThatTheDaemonKnows() {
        assertEquals(
                OwnConfig.ALL.stream().map(OwnConfig::name).sorted().toList(),
                TopicConfigs.ALL.keySet().stream()
                        .filter(name -> !LogConfig.configNames().contains(name))
                        .toList());
    }

    @Test
    void suggestsTheNearestName() {
        // Given
        var error = AdminError.of(ErrorCode.USAGE, "Unknown topic config name: retenton.ms")
                .withHint("see elsewhere");
        var cli = new CliRun(new FakeAdminClient().fail(AdminMethods.TOPIC_CREATE, error));

        // When
        var code = cli.run("topic", "create", "a", "-c", "retenton.ms=5");

        // Then
        assertEquals(ExitCode.USAGE, code);
        assertEquals("takhin: Unknown topic config name: retenton.ms; did you mean retention.ms?\n", cli.err());
    }
}
