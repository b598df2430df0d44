package io.takhin.cli.serve;

import io.takhin.cli.command.Argument;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Completes;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.console.LibraryLogs;
import io.takhin.cli.output.Text;
import io.takhin.cli.output.View;
import io.takhin.common.config.ConfigLoader;
import io.takhin.common.config.ConfigSources;
import io.takhin.common.config.Configuration;
import io.takhin.common.config.Origin;
import io.takhin.daemon.app.ConfigCheck;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** {@code config validate}. */
public final class ConfigValidateCommand implements Command {

    private static final Argument<Path> FILE =
            Argument.one("FILE", "the configuration file, in YAML", Completes.FILE, Path::of);

    private static final View<ConfigValidation> VIEW = View.line(
            ConfigValidation::file,
            validation -> "valid: " + validation.file() + " sets " + Text.count(validation.keys(), "key"));

    @Override
    public Description description() {
        return Description.of("config validate", "check a configuration file of the daemon")
                .details("Reports all problems at once, each with key, value and line, and exits 2. It accepts a file"
                        + " only if takhin serve does, for a new data directory. The environment is ignored, files with"
                        + " certificates are read, and addresses are not tried.")
                .arguments(FILE)
                .example("takhin config validate /etc/takhin/takhin.yaml", "before restarting the service")
                .output(ConfigValidation.class)
                .build();
    }

    /** Throws USAGE if the daemon would refuse {@code topics.configs}. Loads its classes only if there are any. */
    public static void checkTopicConfigs(Configuration configuration) {
        if (!configuration.topics().configs().isEmpty()) {
            ConfigCheck.checkTopicConfigs(configuration);
        }
    }

    @Override
    public void run(Invocation invocation) throws IOException {
        LibraryLogs.disable();
        var file = invocation.get(FILE);
        var loaded = ConfigLoader.load(new ConfigSources(file, false, Map.of(), Map.of()));
        ConfigCheck.check(loaded.configuration());
        long keys = loaded.values().stream()
                .filter(value -> value.origin().kind() == Origin.Kind.FILE)
                .count();
        invocation.print(VIEW, new ConfigValidation(file.toString(), true, (int) keys));
    }
}
