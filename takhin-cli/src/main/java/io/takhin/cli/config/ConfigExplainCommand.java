package io.takhin.cli.config;

import io.takhin.cli.command.Command;
import io.takhin.cli.command.Completes;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Option;
import io.takhin.cli.command.Values;
import io.takhin.cli.config.ConfigExplanation.Value;
import io.takhin.cli.output.Table;
import io.takhin.cli.output.View;
import io.takhin.cli.serve.ConfigValidateCommand;
import io.takhin.common.config.ConfigLoader;
import io.takhin.common.config.ConfigSources;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** {@code config explain}. */
public final class ConfigExplainCommand implements Command {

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
        var options = new ArrayList<Option<?>>(List.of(CONFIG, DEV, INSECURE));
        options.addAll(FLAGS);
        return Description.of("config explain", "show every effective setting and its origin")
                .details("Shows the options that a command would use now, then the keys of"
                        + " the daemon's configuration that takhin serve would use with the same flags, file and"
                        + " variables. Secrets are redacted.")
                .options(options.toArray(Option[]::new))
                .example("takhin config explain", "which cluster do commands use?")
                .example(
                        "takhin config explain --config /etc/takhin/takhin.yaml -o jsonl | grep -v default",
                        "what a configuration file changes")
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
        var loaded = ConfigLoader.load(sources);
        ConfigValidateCommand.checkTopicConfigs(loaded.configuration());
        var keys = loaded.values().stream()
                .map(value -> new Value(
                        value.key().path(),
                        shown(value.key().name(), value.text()),
                        value.origin().toString()))
                .toList();
        invocation.print(VIEW, new ConfigExplanation(options(invocation), keys));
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

    /** The value of a key, redacted if its name says that it is a secret. */
    private static String shown(String name, String value) {
        return value.isEmpty() || !name.matches("(?i).*(password|secret|token)") ? value : "(secret)";
    }

    private static Table<Value> table(String heading) {
        return new Table<Value>()
                .left(heading, Value::name)
                .left("VALUE", Value::value)
                .left("FROM", Value::origin);
    }
}
