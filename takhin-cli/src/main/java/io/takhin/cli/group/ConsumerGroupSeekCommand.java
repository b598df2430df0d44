package io.takhin.cli.group;

import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.DryRun;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Option;
import io.takhin.cli.command.Values;
import io.takhin.cli.output.Block;
import io.takhin.cli.output.Table;
import io.takhin.cli.output.Text;
import io.takhin.cli.output.View;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.group.ConsumerGroupSeek;
import io.takhin.common.admin.group.ConsumerGroupSeek.Moved;
import io.takhin.common.admin.topic.Change;
import io.takhin.common.model.OffsetSpec;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/** {@code group seek}. */
public record ConsumerGroupSeekCommand(Clients clients) implements Command {

    private static final Option<Function<InstantSource, OffsetSpec>> TO = Option.required(
            "--to",
            "OFFSET",
            "the new offset: start, end, N, -N (before the end), -5m (before now) or a time",
            Values::offset);
    private static final Option<List<String>> TOPICS =
            ConsumerGroupOptions.topics("only this topic; repeatable (default: all topics with committed offsets)");
    private static final Option<List<Integer>> PARTITIONS =
            Option.list("-p, --partition", "N", "only this partition; repeatable (default: all)", Values::count);

    private static final Table<Moved> TABLE = new Table<Moved>()
            .left("TOPIC", Moved::topic)
            .right("PARTITION", Moved::partition)
            .right("BEFORE", moved -> Objects.requireNonNullElse((Object) moved.before(), "-"))
            .right("AFTER", Moved::after);

    private static final View<ConsumerGroupSeek.Reply> VIEW = new View<>(
            ConsumerGroupSeek.Reply::partitions, reply -> List.of(reply.name()), ConsumerGroupSeekCommand::layout);

    @Override
    public Description description() {
        return Description.of("group seek", "set the committed offsets of a consumer group")
                .details("Refused while the group has members, because they would not notice. An offset outside"
                        + " the existing records becomes the nearest one inside.")
                .details("With -t a group that does not exist is created, so that its consumers start there.")
                .arguments(ConsumerGroupOptions.GROUP)
                .options(TO, TOPICS, PARTITIONS, DryRun.OPTION)
                .exits(ExitCode.NOT_FOUND, ExitCode.REFUSED, ExitCode.NO_LEADER)
                .example("takhin group seek billing --to start --dry-run", "the lag if it read everything again")
                .example("takhin group seek billing --to @2026-01-31T00:00:00Z -t orders", "one topic, from a time on")
                .output(ConsumerGroupSeek.Reply.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException {
        var request = new ConsumerGroupSeek.Request(
                invocation.get(ConsumerGroupOptions.GROUP),
                invocation.get(TOPICS),
                invocation.get(PARTITIONS),
                invocation.get(TO).apply(invocation.console().clock()),
                invocation.get(DryRun.OPTION));
        invocation.print(VIEW, clients.call(invocation, AdminMethods.GROUP_SEEK, request));
    }

    private static List<Block> layout(ConsumerGroupSeek.Reply reply, boolean wide) {
        long moved = reply.partitions().stream()
                .filter(partition -> partition.before() == null || partition.before() != partition.after())
                .count();
        boolean created = reply.change() == Change.CREATED;
        var verb = DryRun.verb(reply.dryRun(), created ? "created" : "moved", created ? "create" : "move");
        var line = reply.change() == Change.UNCHANGED
                ? "unchanged: consumer group " + reply.name() + " is already there"
                : verb + " consumer group " + reply.name() + (created ? " with offsets in " : " in ")
                        + Text.count(moved, "partition");
        return List.of(new Block.Line(line), TABLE.grid(reply.partitions(), wide));
    }
}
