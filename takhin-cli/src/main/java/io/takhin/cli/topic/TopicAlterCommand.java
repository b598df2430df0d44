package io.takhin.cli.topic;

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
import io.takhin.cli.output.View;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.topic.Change;
import io.takhin.common.admin.topic.TopicAlter;
import io.takhin.common.admin.topic.TopicAlter.Difference;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** {@code topic alter}. */
public record TopicAlterCommand(Clients clients) implements Command {

    private static final Option<List<Map.Entry<String, String>>> SET = Option.list(
                    "-c, --config", "NAME=VALUE", "set a config, as in topic create; repeatable", Values::pair)
            .completing(TopicConfigs.SETTINGS);
    private static final Option<List<Map.Entry<String, String>>> SET_ALIAS = Option.list(
                    "--set", "NAME=VALUE", "the same as --config", Values::pair)
            .completing(TopicConfigs.SETTINGS);
    private static final Option<List<String>> REMOVE = Option.list(
                    "--remove", "NAME", "reset a config to its default; repeatable", Values::text)
            .completing(TopicConfigs.NAMES);

    private static final String DEFAULT = "(default)";

    private static final Table<Difference> TABLE = new Table<Difference>()
            .left("CONFIG", Difference::name)
            .left("BEFORE", difference -> Objects.requireNonNullElse(difference.before(), DEFAULT))
            .left("AFTER", difference -> Objects.requireNonNullElse(difference.after(), DEFAULT));

    private static final View<TopicAlter.Reply> VIEW =
            View.of(reply -> List.of(reply.name()), TopicAlterCommand::layout);

    @Override
    public Description description() {
        return Description.of("topic alter", "change the configs of a topic")
                .details("Either all changes are made or none.")
                .arguments(TopicOptions.TOPIC)
                .options(SET, SET_ALIAS, REMOVE, DryRun.OPTION)
                .exits(ExitCode.NOT_FOUND, ExitCode.CONFLICT, ExitCode.NO_LEADER)
                .example("takhin topic alter orders -c retention.ms=86400000", "keep records for a day")
                .example("takhin topic alter orders --remove retention.ms --dry-run", "what would change")
                .output(TopicAlter.Reply.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException {
        var set = new LinkedHashMap<String, String>();
        var remove = invocation.get(REMOVE);
        for (var pair : Stream.concat(invocation.get(SET).stream(), invocation.get(SET_ALIAS).stream())
                .toList()) {
            if (set.put(pair.getKey(), pair.getValue()) != null || remove.contains(pair.getKey())) {
                throw TakhinException.of(ErrorCode.USAGE, "config " + pair.getKey() + " is given more than once");
            }
        }
        if (set.isEmpty() && remove.isEmpty()) {
            throw TakhinException.of(ErrorCode.USAGE, "no change given: add --config NAME=VALUE or --remove NAME");
        }
        var request =
                new TopicAlter.Request(invocation.get(TopicOptions.TOPIC), set, remove, invocation.get(DryRun.OPTION));
        try {
            invocation.print(VIEW, clients.call(invocation, AdminMethods.TOPIC_ALTER, request));
        } catch (TakhinException e) {
            throw TopicConfigs.suggesting(
                    e, Stream.concat(set.keySet().stream(), remove.stream()).toList());
        }
    }

    private static List<Block> layout(TopicAlter.Reply reply, boolean wide) {
        if (reply.change() == Change.UNCHANGED) {
            return List.of(new Block.Line("unchanged: topic " + reply.name() + " already has these configs"));
        }
        return List.of(
                new Block.Line(DryRun.verb(reply.dryRun(), "changed", "change") + " topic " + reply.name()),
                TABLE.grid(reply.configs(), wide));
    }
}
