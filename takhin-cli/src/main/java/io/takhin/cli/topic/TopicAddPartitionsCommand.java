package io.takhin.cli.topic;

import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.DryRun;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Option;
import io.takhin.cli.command.Values;
import io.takhin.cli.output.Text;
import io.takhin.cli.output.View;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.topic.Change;
import io.takhin.common.admin.topic.TopicAddPartitions;
import java.io.IOException;

/** {@code topic add-partitions}. */
public record TopicAddPartitionsCommand(Clients clients) implements Command {

    private static final Option<Integer> TOTAL =
            Option.required("--total", "N", "the number of partitions afterwards", Values::positive);

    private static final View<TopicAddPartitions.Reply> VIEW =
            View.line(TopicAddPartitions.Reply::name, TopicAddPartitionsCommand::line);

    @Override
    public Description description() {
        return Description.of("topic add-partitions", "add partitions to a topic")
                .details("--total is the number afterwards, so the command can be repeated safely. Partitions can't"
                        + " be removed. New records with a key may go to another partition than earlier ones.")
                .arguments(TopicOptions.TOPIC)
                .options(TOTAL, DryRun.OPTION)
                .exits(ExitCode.NOT_FOUND, ExitCode.CONFLICT, ExitCode.NO_LEADER)
                .example("takhin topic add-partitions orders --total 24", "grow to 24 partitions")
                .output(TopicAddPartitions.Reply.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException {
        var request = new TopicAddPartitions.Request(
                invocation.get(TopicOptions.TOPIC), invocation.get(TOTAL), invocation.get(DryRun.OPTION));
        invocation.print(VIEW, clients.call(invocation, AdminMethods.TOPIC_ADD_PARTITIONS, request));
    }

    private static String line(TopicAddPartitions.Reply reply) {
        var partitions = Text.count(reply.after(), "partition");
        if (reply.change() == Change.UNCHANGED) {
            return "unchanged: topic " + reply.name() + " already has " + partitions;
        }
        var verb = DryRun.verb(reply.dryRun(), "changed", "change");
        return verb + " topic " + reply.name() + " from " + reply.before() + " to " + partitions;
    }
}
