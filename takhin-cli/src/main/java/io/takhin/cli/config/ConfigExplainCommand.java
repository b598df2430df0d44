package io.takhin.cli.config;

import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Completes;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Globals;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Option;
import io.takhin.cli.command.Values;
import io.takhin.cli.config.ConfigExplanation.Value;
import io.takhin.cli.output.Table;
import io.takhin.cli.output.View;
import io.takhin.cli.probe.NodeClients;
import io.takhin.cli.serve.ConfigValidateCommand;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.client.AdminClient;
import io.takhin.common.admin.cluster.NodeInfo;
import io.takhin.common.admin.member.NodeConfig;
import io.takhin.common.admin.member.NodeConfig.Setting;
import io.takhin.common.config.ConfigLoader;
import io.takhin.common.config.ConfigSources;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** {@code config explain}. */
public record ConfigExplainCommand(Clients clients) implements Command {

    private static final Option<Optional<String>> NODE = Option.value(
                    "--node", "ID", "show the settings with which this node of the cluster runs", Values::nodeId)
            .completing(Completes.NODE);

    private static final Option<Optional<Path>> CONFIG =
            Option.value("--config", "FILE", "the daemon's configuration file, as in takhin serve", Path::of);
    private static final Option<Boolean> DEV =
            Option.flag("--dev", "the daemon's development defaults, as in takhin serve");

    private static final Option<Boolean> INSECURE = Option.flag("--insecure", "as in takhin serve");

    /** Flags that set configuration keys, the same as those of {@code serve}. */
    private static final List<Option<Optional<String>>> FLAGS = ConfigSources.FLAGS.keySet().stream()
            .filter(flag -> !flag.equals(INSECURE.name()))
            .sorted()
            .map(flag -> Option.value(flag, "VALUE", "as in takhin serve", Values::text)
                    .completing(
                            flag.endsWith("-dir")
                                    ? Completes.DIRECTORY
                                    : flag.endsWith("-file") ? Completes.FILE : Completes.NOTHING))
            .toList();

    private static final View<ConfigExplanation> VIEW = new View<>(
            all -> Stream.concat(all.options().stream(), all.keys().stream()).toList(),
            all -> Stream.concat(all.options().stream(), all.keys().stream())
                    .map(Value::name)
                    .toList(),
            (all, wide) -> List.of(
                    table("OPTION").grid(all.options(), wide), table("KEY").grid(all.keys(), wide)));

    @Override
    public Description description() {
        var options = new ArrayList<Option<?>>(List.of(NODE, CONFIG, DEV, INSECURE));
        options.addAll(FLAGS);
        return Description.of("config explain", "show every effective setting and its origin")
                .details("Shows the options that a command would use now, then the keys of"
                        + " the daemon's configuration that takhin serve would use with the same flags, file and"
                        + " variables. Secrets are redacted.")
                .details("With --node, the keys are those of a running node instead. A change of its file shows only"
                        + " after a restart.")
                .options(options.toArray(Option[]::new))
                .example("takhin config explain", "which cluster do commands use?")
                .example(
                        "takhin config explain --config /etc/takhin/takhin.yaml -o jsonl | grep -v default",
                        "what a configuration file changes")
                .example("takhin config explain --node 1", "the settings of a running node")
                .exits(ExitCode.NOT_FOUND, ExitCode.REFUSED)
                .output(ConfigExplanation.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException {
        var flags = new HashMap<String, String>();
        for (var option : FLAGS) {
            invocation.get(option).ifPresent(value -> flags.put(option.name(), value));
        }
        if (invocation.get(INSECURE)) {
            flags.put(INSECURE.name(), "true");
        }
        var sources = new ConfigSources(
                invocation.get(CONFIG).orElse(null),
                invocation.get(DEV),
                flags,
                invocation.console().env());
        var node = invocation.get(NODE);
        if (node.isPresent() && (sources.file() != null || sources.dev() || !flags.isEmpty())) {
            throw TakhinException.of(ErrorCode.USAGE, "--node can't be combined with the options of takhin serve");
        }
        var keys = (node.isPresent() ? ofNode(node.get(), invocation.globals()) : of(sources))
                .stream()
                        .map(setting -> new Value(setting.name(), setting.value(), setting.origin()))
                        .toList();
        invocation.print(VIEW, new ConfigExplanation(options(invocation), keys));
    }

    private static List<Setting> of(ConfigSources sources) {
        var loaded = ConfigLoader.load(sources);
        ConfigValidateCommand.checkTopicConfigs(loaded.configuration());
        return loaded.values().stream()
                .map(value -> Setting.redacted(value.key().path(), value.text(), value.origin()))
                .toList();
    }

    private List<Setting> ofNode(String id, Globals globals) {
        try (var nodes = new NodeClients(clients, globals)) {
            var node = nodes.cluster(globals.timeoutOrDefault()).nodes().stream()
                    .filter(member -> member.id().equals(id))
                    .findFirst()
                    .orElseThrow(() -> TakhinException.of(ErrorCode.NOT_FOUND, "node " + id + " is not a member")
                            .withHint("list the nodes with: takhin node list"));
            var reply = settings(nodes.of(node), node, globals.timeoutOrDefault());
            if (!reply.nodeId().equals(id)) {
                throw TakhinException.of(
                                ErrorCode.REFUSED,
                                "node " + reply.nodeId() + " answers at " + node.admin() + ", the address of node "
                                        + id)
                        .withHint("run this command on the machine of node " + id);
            }
            return reply.settings();
        }
    }

    private static NodeConfig.Reply settings(AdminClient client, NodeInfo node, Duration timeout) {
        try {
            return client.call(AdminMethods.NODE_CONFIG, new NodeConfig.Request(), timeout);
        } catch (TakhinException e) {
            if (e.error().code() != ErrorCode.NOT_FOUND) {
                throw e;
            }
            if (!node.alive()) {
                // A node of an earlier release refuses the method before it tries to forward it.
                throw TakhinException.of(ErrorCode.UNREACHABLE, "node " + node.id() + " is unreachable", e);
            }
            throw TakhinException.of(
                            ErrorCode.REFUSED,
                            "node " + node.id() + " (" + node.version() + "), or the node that forwards the request,"
                                    + " runs a release that can't show settings",
                            e)
                    .withHint("upgrade it, or read config.yaml in the output of: takhin debug bundle");
        }
    }

    private static List<Value> options(Invocation invocation) {
        var globals = invocation.globals();
        var target = globals.target().resolve();
        var context = target.context();
        var values = new ArrayList<Value>();
        values.add(new Value("--bootstrap", target.bootstrap(), target.bootstrapOrigin()));
        values.add(new Value(
                "--context",
                context == null ? "" : context.name(),
                context == null ? "default" : target.contextOrigin()));
        globals.choices().forEach(choice -> values.add(new Value(choice.option(), choice.value(), choice.origin())));
        return values;
    }

    private static Table<Value> table(String heading) {
        return new Table<Value>()
                .left(heading, Value::name)
                .left("VALUE", Value::value)
                .left("FROM", Value::origin);
    }
}
