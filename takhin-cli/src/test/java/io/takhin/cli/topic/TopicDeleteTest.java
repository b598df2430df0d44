package io.takhin.cli.topic;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.CliRun;
import io.takhin.cli.fake.FakeAdminClient;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.Consequence;
import io.takhin.common.admin.topic.Change;
import io.takhin.common.admin.topic.TopicDelete;
import io.takhin.common.admin.topic.TopicDelete.Deleted;
import io.takhin.common.error.AdminError;
import io.takhin.common.error.Applied;
import io.takhin.common.error.ErrorCode;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopicDeleteTest {

    private static final String ID = "AAAAAAAAAAEAAAAAAAAAAg";
    private static final AdminError UNKNOWN =
            AdminError.of(ErrorCode.DEADLINE, "no answer").withApplied(Applied.UNKNOWN);

    private static FakeAdminClient answering(Deleted topic) {
        return new FakeAdminClient().answer(AdminMethods.TOPIC_DELETE, new TopicDelete.Reply(false, List.of(topic)));
    }

    @ParameterizedTest
    @CsvSource({"0, 5000, REFUSED", "5000, 6000, REFUSED", "5000, 5100, OK"})
    void asksAgainIfManyRecordsHaveArrived(long shown, long arrived, ExitCode expected) {
        // Given
        var client = new FakeAdminClient();
        for (long records : List.of(shown, arrived)) {
            var loss = new Consequence(Consequence.Kind.DELETES_RECORDS, "this deletes " + records, records);
            var topic = new Deleted("orders", Change.DELETED, 1, 0, null, null, ID);
            client.answer(AdminMethods.TOPIC_DELETE, new TopicDelete.Reply(true, List.of(topic), List.of(loss)));
        }
        var cli = new CliRun(client).onTerminal().in("y\nn\n");

        // When
        var code = cli.run("topic", "delete", "orders");

        // Then
        assertEquals(expected, code, cli.err());
        assertEquals(
                expected == ExitCode.OK,
                !((TopicDelete.Request) client.requests().getLast()).dryRun());
    }

    @Test
    void deletesOnlyTheTopicThatWasConfirmed() {
        // Given
        var client = answering(new Deleted("orders", Change.DELETED, 1, 0, null, null, ID));
        var cli = new CliRun(client).onTerminal().in("y\n");

        // When
        var code = cli.run("topic", "delete", "orders");

        // Then
        assertEquals(ExitCode.OK, code, cli.err());
        assertEquals(
                new TopicDelete.Request(List.of("orders"), false, false, Map.of("orders", ID)),
                client.requests().getLast());
    }

    @Test
    void doesNotCallAnUnknownOutcomeAFailure() {
        // Given
        var cli = new CliRun(answering(new Deleted("orders", Change.UNCHANGED, 0, 0, UNKNOWN)));

        // When
        var _ = cli.run("topic", "delete", "orders", "--yes", "-o", "table");

        // Then
        assertEquals("unknown: topic orders: no answer\n", cli.out());
    }

    @Test
    void saysThatAnInterruptedDeletionMayStillBeCompleted() {
        // Given
        var cli = new CliRun(new FakeAdminClient().fail(AdminMethods.TOPIC_DELETE, UNKNOWN));

        // When
        Thread.currentThread().interrupt();
        var code = cli.run("topic", "delete", "orders", "--yes");

        // Then
        assertEquals(ExitCode.INTERRUPTED, code);
        assertEquals("warning: interrupted, but the change may have been made, or may still be completed\n", cli.err());
    }
}
