package io.takhin.cli.topic;

import io.takhin.cli.command.Argument;
import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Completes;
import io.takhin.cli.command.Deletion;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.DryRun;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Option;
import io.takhin.cli.command.Values;
import io.takhin.cli.output.Block;
import io.takhin.cli.output.Failures;
import io.takhin.cli.output.Text;
import io.takhin.cli.output.View;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.topic.Change;
import io.takhin.common.admin.topic.TopicDelete;
import io.takhin.common.admin.topic.TopicDelete.Deleted;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** {@code topic delete}. */
public record TopicDeleteCommand(Clients clients) implements Command {

    private static final Argument<List<String>> TOPICS =
            Argument.many("TOPIC", "the topics' names", 1, Completes.TOPIC, Values::topic);
    private static final Option<Boolean> IF_EXISTS = Option.flag("--if-exists", "ignore topics that do not exist");

    private static final View<TopicDelete.Reply> VIEW =
            new View<>(TopicDelete.Reply::topics, TopicDeleteCommand::deleted, TopicDeleteCommand::layout);

    @Override
    public Description description() {
        return Description.of("topic delete", "delete topics and their records")
                .details("Shows what would be lost and asks for confirmation unless --yes is given. A deleted topic"
                        + " can be restored only from a backup.")
                .arguments(TOPICS)
                .options(IF_EXISTS, DryRun.OPTION)
                .exits(ExitCode.NOT_FOUND, ExitCode.REFUSED, ExitCode.NO_LEADER, ExitCode.PARTIAL)
                .example("takhin topic delete orders", "asks for confirmation")
                .example("takhin topic delete orders payments --if-exists --yes", "in a script")
                .output(TopicDelete.Reply.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException, InterruptedException {
        new Deletion<>(
                        dryRun -> call(invocation, dryRun, null),
                        plan -> {
                            Deletion.requireShown(deleted(plan), deleted(call(invocation, true, null)));
                            return call(invocation, false, plan.ids());
                        },
                        reply -> reply.topics().stream().map(Deleted::error).toList(),
                        TopicDeleteCommand::question,
                        VIEW,
                        "topic",
                        true)
                .run(invocation, invocation.get(DryRun.OPTION));
    }

    private static List<String> deleted(TopicDelete.Reply reply) {
        return reply.topics().stream()
                .filter(topic -> topic.change() == Change.DELETED)
                .map(Deleted::name)
                .toList();
    }

    private static Optional<String> question(TopicDelete.Reply plan) {
        var lost = plan.topics().stream()
                .filter(topic -> topic.change() == Change.DELETED)
                .map(TopicDeleteCommand::shape)
                .toList();
        return lost.isEmpty() ? Optional.empty() : Optional.of("Delete " + String.join(", ", lost));
    }

    private TopicDelete.Reply call(Invocation invocation, boolean dryRun, @Nullable Map<String, String> ids) {
        var request = new TopicDelete.Request(invocation.get(TOPICS), invocation.get(IF_EXISTS), dryRun, ids);
        var reply = clients.call(invocation, AdminMethods.TOPIC_DELETE, request);
        reply.topics().stream().map(Deleted::warning).filter(Objects::nonNull).forEach(invocation::warn);
        return reply;
    }

    private static String shape(Deleted topic) {
        return "topic " + topic.name() + " (" + Text.count(topic.partitions(), "partition") + ", "
                + Text.bytes(topic.sizeBytes()) + ")";
    }

    private static List<Block> layout(TopicDelete.Reply reply, boolean wide) {
        return reply.topics().stream()
                .map(topic -> line(topic, reply.dryRun()))
                .<Block>map(Block.Line::new)
                .toList();
    }

    private static String line(Deleted topic, boolean dryRun) {
        if (topic.error() != null) {
            return Failures.line("topic " + topic.name(), topic.error());
        }
        return topic.change() == Change.DELETED
                ? DryRun.verb(dryRun, "deleted", "delete") + " " + shape(topic)
                : "unchanged: topic " + topic.name() + " does not exist";
    }
}
