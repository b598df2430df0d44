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
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** {@code topic alter}. */
public record TopicAlterCommand(Clients clients) implements Command {

    private static final Option<List<Map.Entry<String, String>>> SET = Option.list(
                    "-c, --config", "NAME=VALUE", "set a config, as in topic create; repeatable", Values::pair)
            .completing(TopicConfigs.SETTINGS);
    private static final Option<List<String>> REMOVE = Option.list(
                    "--remove", "NAME", "reset a config to its default; repeatable", Values::text)
            .completing(TopicConfigs.NAMES);

    private static final Option<Integer> REPLICATION = Option.value(
            "-r, --replication-factor",
            "N",
            "change the replicas of each partition to this number",
            Values::positive,
            0);

    private static final String DEFAULT = "(default)";

    static final Table<Difference> TABLE = new Table<Difference>()
            .left("CONFIG", Difference::name)
            .left("BEFORE", difference -> Objects.requireNonNullElse(difference.before(), DEFAULT))
            .left("AFTER", difference -> Objects.requireNonNullElse(difference.after(), DEFAULT));

    private static final View<TopicAlter.Reply> VIEW =
            View.of(reply -> List.of(reply.name()), TopicAlterCommand::layout);

    @Override
    public Description description() {
        return Description.of("topic alter", "change the configs or the replication factor of a topic")
                .details("Either all changes are made or none. Another replication factor adds or removes replicas in"
                        + " the background, while clients continue; other topics stay where they are.")
                .details("Durations and sizes take units, as in 7d or 10GiB. A change that deletes stored records or"
                        + " replicas says so and asks for confirmation, unless --yes is given.")
                .arguments(TopicOptions.TOPIC)
                .options(SET, REMOVE, REPLICATION, DryRun.OPTION)
                .exits(ExitCode.NOT_FOUND, ExitCode.CONFLICT, ExitCode.REFUSED, ExitCode.NO_LEADER)
                .example("takhin topic alter orders -c retention.ms=1d", "keep records for a day")
                .example("takhin topic alter orders --remove retention.ms --dry-run", "what would change")
                .example("takhin topic alter orders -r 5", "survive the loss of two nodes")
                .output(TopicAlter.Reply.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException, InterruptedException {
        var remove = invocation.get(REMOVE);
        var set = settings(invocation.get(SET), remove);
        var replicas = invocation.get(REPLICATION) == 0 ? null : invocation.get(REPLICATION);
        if (set.isEmpty() && remove.isEmpty() && replicas == null) {
            throw TakhinException.of(
                    ErrorCode.USAGE,
                    "no change given: add --config NAME=VALUE, --remove NAME or --replication-factor N");
        }
        var name = invocation.get(TopicOptions.TOPIC);
        try {
            var reply = invocation.change(
                    invocation.get(DryRun.OPTION),
                    "Change topic " + name + "?",
                    dryRun -> clients.call(
                            invocation,
                            AdminMethods.TOPIC_ALTER,
                            new TopicAlter.Request(name, set, remove, dryRun, replicas)));
            Optional.ofNullable(reply.warning()).ifPresent(invocation::warn);
            invocation.print(VIEW, reply);
        } catch (TakhinException e) {
            throw TopicConfigs.suggesting(
                    e, Stream.concat(set.keySet().stream(), remove.stream()).toList());
        }
    }

    /** The configs to set, by name; throws USAGE if a config is set twice, or is also removed. */
    static Map<String, String> settings(List<Map.Entry<String, String>> pairs, List<String> remove) {
        var set = new LinkedHashMap<String, String>();
        for (var pair : pairs) {
            if (set.put(pair.getKey(), pair.getValue()) != null || remove.contains(pair.getKey())) {
                throw TakhinException.of(ErrorCode.USAGE, "config " + pair.getKey() + " is given more than once");
            }
        }
        return set;
    }

    private static List<Block> layout(TopicAlter.Reply reply, boolean wide) {
        if (reply.change() == Change.UNCHANGED) {
            return List.of(new Block.Line("unchanged: topic " + reply.name() + " already has these settings"));
        }
        var blocks = new ArrayList<Block>();
        blocks.add(new Block.Line(DryRun.verb(reply.dryRun(), "changed", "change") + " topic " + reply.name()));
        blocks.add(TABLE.grid(reply.configs(), wide));
        if (!reply.dryRun() && reply.configs().getFirst().name().equals(TopicAlter.REPLICATION_FACTOR)) {
            blocks.add(
                    new Block.Line("the replicas follow in the background: see takhin topic describe " + reply.name()));
        }
        return blocks;
    }
}
