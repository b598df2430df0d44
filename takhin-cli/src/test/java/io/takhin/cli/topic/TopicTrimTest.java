package io.takhin.cli.topic;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.CliRun;
import io.takhin.cli.fake.FakeAdminClient;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.topic.Change;
import io.takhin.common.admin.topic.TopicTrim;
import io.takhin.common.admin.topic.TopicTrim.Trimmed;
import io.takhin.common.error.AdminError;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.model.OffsetSpec;
import java.util.List;
import org.junit.jupiter.api.Test;

class TopicTrimTest {

    private static final String ID = "AAAAAAAAAAEAAAAAAAAAAg";

    /** A client whose dry run finds records in the partitions 0 and 2. */
    private static FakeAdminClient client() {
        return new FakeAdminClient()
                .answer(
                        AdminMethods.TOPIC_TRIM,
                        new TopicTrim.Reply(
                                Change.CHANGED,
                                true,
                                "orders",
                                List.of(
                                        new Trimmed(0, 100, 1500, null),
                                        new Trimmed(1, 7, 7, null),
                                        new Trimmed(2, 0, 20, null)),
                                ID));
    }

    private static TopicTrim.Reply trimmed(int partition, long before, long after) {
        return new TopicTrim.Reply(
                Change.CHANGED, false, "orders", List.of(new Trimmed(partition, before, after, null)), ID);
    }

    @Test
    void deletesOnlyTheRecordsThatWereConfirmed() {
        // Given
        var client = client().answer(AdminMethods.TOPIC_TRIM, trimmed(0, 100, 1500))
                .answer(AdminMethods.TOPIC_TRIM, trimmed(2, 0, 20));
        var cli = new CliRun(client).onTerminal().in("y\n");

        // When
        var code = cli.run("topic", "trim", "orders", "--to", "end", "-o", "name");

        // Then
        assertEquals(ExitCode.OK, code, cli.err());
        assertEquals(
                List.of(
                        new TopicTrim.Request("orders", List.of(), OffsetSpec.END, true),
                        new TopicTrim.Request("orders", List.of(0), OffsetSpec.parse("1500"), false, ID),
                        new TopicTrim.Request("orders", List.of(2), OffsetSpec.parse("20"), false, ID)),
                client.requests());
    }

    @Test
    void doesNotSayThatThereWasNothingToDeleteIfAllRequestsFailed() {
        // Given
        var client = client().fail(AdminMethods.TOPIC_TRIM, AdminError.of(ErrorCode.NO_LEADER, "no leader"));
        var cli = new CliRun(client).onTerminal().in("y\n").env("NO_COLOR", "1");

        // When
        var code = cli.run("topic", "trim", "orders", "--to", "end");

        // Then
        assertEquals(ExitCode.PARTIAL, code, cli.err());
        assertEquals(
                "no deletion in topic orders was confirmed",
                cli.out().lines().findFirst().orElseThrow());
    }

    @Test
    void reportsAPartitionWhoseRequestFailed() {
        // Given
        var client = client().answer(AdminMethods.TOPIC_TRIM, trimmed(0, 100, 1500))
                .fail(AdminMethods.TOPIC_TRIM, AdminError.of(ErrorCode.NO_LEADER, "no leader"));
        var cli = new CliRun(client).onTerminal().in("y\n").env("NO_COLOR", "1");

        // When
        var code = cli.run("topic", "trim", "orders", "--to", "end");

        // Then
        assertEquals(ExitCode.PARTIAL, code, cli.err());
        assertEquals(
                "deleted 1400 records of topic orders",
                cli.out().lines().findFirst().orElseThrow());
    }
}
