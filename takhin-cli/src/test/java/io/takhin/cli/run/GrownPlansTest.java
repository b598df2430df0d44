package io.takhin.cli.run;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.CliRun;
import io.takhin.cli.fake.FakeAdminClient;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.group.ConsumerGroupDelete;
import io.takhin.common.admin.member.MembershipReply;
import io.takhin.common.admin.member.MembershipReply.Electorate;
import io.takhin.common.admin.topic.Change;
import io.takhin.common.admin.topic.TopicDelete;
import io.takhin.common.json.RecordShape;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A confirmed command does no more than its question has listed, whatever changes while the question is open. */
class GrownPlansTest {

    private static final List<String> ITEMS = List.of("a", "b");
    private static final List<List<String>> PLANS = List.of(List.of("a"), List.of("b"), ITEMS);
    private static final Electorate VOTERS = new Electorate(List.of("1"), List.of(), 1, 1, 0, null);

    @ParameterizedTest
    @ValueSource(strings = {"topic delete a b --if-exists", "group delete a b --if-exists", "set-voters 1"})
    void makesTheChangeOnlyIfTheQuestionHasListedAllOfIt(String line) {
        for (var shown : PLANS) {
            for (var later : PLANS) {
                // Given
                var client = new FakeAdminClient();
                plan(client, shown);
                plan(client, later);
                var cli = new CliRun(client).onTerminal().in("y\n");

                // When
                var code = cli.run(line.split(" "));

                // Then
                boolean listed = shown.containsAll(later);
                boolean changes = client.requests().stream()
                        .anyMatch(request -> Boolean.FALSE.equals(RecordShape.member(request, "dryRun")));
                assertEquals(listed, changes, shown + ", then " + later);
                assertEquals(listed ? ExitCode.OK : ExitCode.REFUSED, code, cli.err());
            }
        }
    }

    /** Adds an answer to each method, which would delete these items. */
    private static void plan(FakeAdminClient client, List<String> items) {
        var topics = ITEMS.stream().map(name -> new TopicDelete.Deleted(name, change(items, name), 1, 0, null));
        var groups = ITEMS.stream().map(name -> new ConsumerGroupDelete.Deleted(name, change(items, name), null));
        client.answer(AdminMethods.TOPIC_DELETE, new TopicDelete.Reply(true, topics.toList()))
                .answer(AdminMethods.GROUP_DELETE, new ConsumerGroupDelete.Reply(true, groups.toList()))
                .answer(AdminMethods.NODE_SET_VOTERS, new MembershipReply(true, true, 1, VOTERS, VOTERS, items, null));
    }

    private static Change change(List<String> deleted, String name) {
        return deleted.contains(name) ? Change.DELETED : Change.UNCHANGED;
    }
}
