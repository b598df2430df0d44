package io.takhin.cli.topic;

import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Deletion;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.DryRun;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Option;
import io.takhin.cli.command.Values;
import io.takhin.cli.output.Block;
import io.takhin.cli.output.Failures;
import io.takhin.cli.output.Table;
import io.takhin.cli.output.Text;
import io.takhin.cli.output.View;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.client.AdminClient;
import io.takhin.common.admin.topic.Change;
import io.takhin.common.admin.topic.TopicTrim;
import io.takhin.common.admin.topic.TopicTrim.Trimmed;
import io.takhin.common.error.TakhinException;
import io.takhin.common.model.OffsetSpec;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/** {@code topic trim}. */
public record TopicTrimCommand(Clients clients) implements Command {

    private static final Option<Function<InstantSource, OffsetSpec>> TO = Option.required(
            "--to",
            "OFFSET",
            "delete the records before this offset: end, N, -N (before the end), -5m (before now) or a time",
            Values::offset);
    private static final Option<List<Integer>> PARTITION =
            Option.list("-p, --partition", "N", "only this partition; repeatable (default: all)", Values::count);

    private static final Table<Trimmed> TABLE = new Table<Trimmed>()
            .right("PARTITION", Trimmed::partition)
            .right("START BEFORE", Trimmed::before)
            .right("START AFTER", Trimmed::after)
            .right("RECORDS", trimmed -> trimmed.after() - trimmed.before())
            .sentence("PROBLEM", trimmed -> Failures.message(trimmed.error()));

    private static final View<TopicTrim.Reply> VIEW =
            new View<>(TopicTrim.Reply::partitions, reply -> List.of(reply.name()), TopicTrimCommand::layout);

    @Override
    public Description description() {
        return Description.of("topic trim", "delete the oldest records of a topic")
                .details("Moves the start offset of the partitions; the deleted records can be restored only from a"
                        + " backup. Asks for confirmation unless --yes is given.")
                .arguments(TopicOptions.TOPIC)
                .options(TO, PARTITION, DryRun.OPTION)
                .exits(ExitCode.NOT_FOUND, ExitCode.REFUSED, ExitCode.NO_LEADER, ExitCode.PARTIAL)
                .example("takhin topic trim orders --to end", "empty the topic")
                .example("takhin topic trim orders --to @2026-01-31T00:00:00Z --dry-run", "how many records are older")
                .output(TopicTrim.Reply.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException, InterruptedException {
        new Deletion<>(
                        dryRun -> warn(invocation, call(invocation, dryRun)),
                        plan -> warn(invocation, trim(invocation, plan)),
                        reply -> reply.partitions().stream().map(Trimmed::error).toList(),
                        TopicTrimCommand::question,
                        VIEW,
                        "partition")
                .run(invocation, invocation.get(DryRun.OPTION));
    }

    private static TopicTrim.Reply warn(Invocation invocation, TopicTrim.Reply reply) {
        reply.partitions().stream()
                .map(Trimmed::warning)
                .filter(Objects::nonNull)
                .distinct()
                .forEach(invocation::warn);
        return reply;
    }

    private static Optional<String> question(TopicTrim.Reply plan) {
        long records = records(plan);
        return records == 0
                ? Optional.empty()
                : Optional.of("Delete " + Text.count(records, "record") + " of topic " + plan.name());
    }

    private TopicTrim.Reply call(Invocation invocation, boolean dryRun) {
        var request = new TopicTrim.Request(
                invocation.get(TopicOptions.TOPIC),
                invocation.get(PARTITION),
                invocation.get(TO).apply(invocation.console().clock()),
                dryRun);
        return clients.call(invocation, AdminMethods.TOPIC_TRIM, request);
    }

    /**
     * Trims each partition to its offset in the confirmed plan, because an option such as {@code end} may cover more
     * records by now.
     */
    private TopicTrim.Reply trim(Invocation invocation, TopicTrim.Reply plan) {
        var clock = invocation.console().nanoTime();
        long endNs = clock.getAsLong() + invocation.globals().timeoutOrDefault().toNanos();
        try (var client = clients.open(invocation.globals())) {
            var trimmed = plan.partitions().stream()
                    .map(planned -> planned.after() == planned.before()
                            ? planned
                            : trim(client, plan, planned, Duration.ofNanos(endNs - clock.getAsLong())))
                    .toList();
            boolean changed = trimmed.stream().anyMatch(one -> one.after() != one.before());
            return new TopicTrim.Reply(
                    changed ? Change.CHANGED : Change.UNCHANGED, false, plan.name(), trimmed, plan.id());
        }
    }

    private static Trimmed trim(AdminClient client, TopicTrim.Reply plan, Trimmed planned, Duration timeout) {
        var to = new OffsetSpec(OffsetSpec.Kind.OFFSET, planned.after());
        var request = new TopicTrim.Request(plan.name(), List.of(planned.partition()), to, false, plan.id());
        try {
            return client.call(AdminMethods.TOPIC_TRIM, request, timeout)
                    .partitions()
                    .getFirst();
        } catch (TakhinException e) {
            return new Trimmed(planned.partition(), planned.before(), planned.before(), e.error());
        }
    }

    private static long records(TopicTrim.Reply reply) {
        return reply.partitions().stream()
                .mapToLong(trimmed -> trimmed.after() - trimmed.before())
                .sum();
    }

    private static List<Block> layout(TopicTrim.Reply reply, boolean wide) {
        boolean failed = reply.partitions().stream().anyMatch(trimmed -> trimmed.error() != null);
        var line = reply.change() == Change.UNCHANGED
                ? failed
                        ? "no deletion in topic " + reply.name() + " was confirmed"
                        : "unchanged: topic " + reply.name() + " has no records before that offset"
                : DryRun.verb(reply.dryRun(), "deleted", "delete") + " " + Text.count(records(reply), "record")
                        + " of topic " + reply.name();
        return List.of(new Block.Line(line), TABLE.grid(reply.partitions(), wide));
    }
}
