package io.takhin.cli.serve;

import io.takhin.cli.command.Command;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Option;
import io.takhin.cli.command.Values;
import io.takhin.cli.output.OutputForm;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.app.Serve;
import io.takhin.daemon.app.ServeOptions;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;

/**
 * {@code serve}: the daemon, in this process.
 *
 * @param releaseSignals called before the daemon starts, because it handles signals itself
 */
public record ServeCommand(Runnable releaseSignals) implements Command {

    private static final Option<Optional<Path>> CONFIG =
            Option.value("--config", "FILE", "the configuration file, in YAML", Path::of);
    private static final Option<Boolean> DEV =
            Option.flag("--dev", "a standalone node without a configuration file; creates topics on first use");
    private static final Option<Optional<String>> ID = Option.value("--id", "N", "the node's id", Values::nodeId);
    private static final Option<Optional<String>> DATA_DIR =
            Option.value("--data-dir", "DIRECTORY", "the data directory", Values::text);
    private static final Option<Optional<String>> KAFKA =
            Option.value("--kafka", "HOST:PORT", "listen address for Kafka clients", Values::endpoint);
    private static final Option<Optional<String>> ADMIN =
            Option.value("--admin", "HOST:PORT", "listen address for takhin commands", Values::endpoint);
    private static final Option<Optional<String>> RAFT =
            Option.value("--raft", "HOST:PORT", "listen address for other nodes of the cluster", Values::endpoint);
    private static final Option<Optional<String>> INITIAL_VOTERS = Option.value(
            "--initial-voters",
            "ID@HOST:PORT,...",
            "the initial voters of a new cluster, the same on each of them",
            Values::text);

    private static final Option<Optional<String>> CLUSTER_KEY_FILE = Option.value(
            "--cluster-key-file", "FILE", "key of a new cluster, from takhin security new-cluster", Values::text);
    private static final Option<Optional<String>> JOIN_FILE =
            Option.value("--join-file", "FILE", "token of a new node, from takhin security join-token", Values::text);
    private static final Option<Boolean> INSECURE =
            Option.flag("--insecure", "start a new cluster without TLS between its nodes");

    private static final List<Option<Optional<String>>> FLAGS =
            List.of(ID, DATA_DIR, KAFKA, ADMIN, RAFT, INITIAL_VOTERS, CLUSTER_KEY_FILE, JOIN_FILE);

    @Override
    public Description description() {
        return Description.of("serve", "run the daemon")
                .details("Runs until SIGTERM or SIGINT, then shuts down cleanly. When it is ready it prints one line"
                        + " with its addresses, as JSON with -o json; the log goes to standard error. Port 0 picks a"
                        + " free port.")
                .details("A setting comes from its flag, else from its TAKHIN_ variable, else from the file.")
                .options(
                        CONFIG,
                        DEV,
                        ID,
                        DATA_DIR,
                        KAFKA,
                        ADMIN,
                        RAFT,
                        INITIAL_VOTERS,
                        CLUSTER_KEY_FILE,
                        JOIN_FILE,
                        INSECURE)
                .exits(ExitCode.CONFLICT, ExitCode.INTERRUPTED, ExitCode.TERMINATED)
                .example("takhin serve --dev", "try it out")
                .example("takhin serve --config /etc/takhin/takhin.yaml", "run it as a service")
                .example("takhin serve --dev --admin 127.0.0.1:0 --kafka 127.0.0.1:0 -o json", "in a test")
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
        var form = invocation.globals().output();
        var options = new ServeOptions(
                invocation.get(CONFIG).orElse(null),
                invocation.get(DEV),
                flags,
                invocation.console().env(),
                form == OutputForm.JSON || form == OutputForm.JSONL);
        releaseSignals.run();
        var out = new PrintStream(invocation.console().out(), true, StandardCharsets.UTF_8);
        int code = Serve.run(options, out, invocation.console().err());
        if (code != 0) {
            throw TakhinException.of(
                    ErrorCode.INTERNAL, "the daemon stopped after a fault (" + code + "); see its log");
        }
    }
}
