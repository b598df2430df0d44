package io.takhin.daemon.app;

import io.takhin.common.Pause;
import io.takhin.common.config.ConfigLoader;
import io.takhin.common.config.ConfigSources;
import io.takhin.common.config.Configuration;
import io.takhin.common.error.ErrorCode;
import io.takhin.daemon.app.health.NodeFaults;
import io.takhin.daemon.app.logging.DaemonLog;
import io.takhin.daemon.app.logging.JournalEncoder;
import io.takhin.daemon.cluster.admission.RemovedMark;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the daemon in this process, as {@code takhin serve} does. */
public final class Serve {

    private static final Logger LOG = LoggerFactory.getLogger(Serve.class);

    /** Longer than a shutdown takes. */
    private static final long EXIT_TIMEOUT_S = 90;

    private Serve() {}

    /**
     * Runs until a signal or a fault stops the daemon. Prints one line with the addresses to {@code out} once the
     * daemon serves clients, and logs to {@code err}. In a recovery the daemon starts again in this process, and prints
     * that line again.
     *
     * <p>SIGTERM and SIGINT close the daemon cleanly in a shutdown hook, in bounded time; the process then ends with
     * 143 or 130, and this method does not return. After a fault it returns without closing, because the memory must
     * not be written to disk, and the caller must exit.
     *
     * @return the process's exit code: 0 if the node was removed from its cluster, another one after a fault
     * @throws io.takhin.common.error.TakhinException if the daemon can't start: USAGE for an invalid configuration,
     *     CONFLICT if another process uses the data directory or the address, STORAGE for a directory that can't be
     *     used
     */
    public static int run(ServeOptions options, PrintStream out, PrintStream err) {
        DaemonLog.hold();
        var preparation = ChronicleWarmUp.begin();
        var loaded = ConfigLoader.load(
                new ConfigSources(options.config(), options.dev(), options.flags(), options.environment()));
        var configuration = loaded.configuration();
        var log = DaemonLog.configure(
                configuration.logging(),
                isTerminal(),
                JournalEncoder.receivesStandardError(options.environment()),
                err);
        warnIfOpenToNetwork(configuration);
        var code = OptionalInt.empty();
        while (code.isEmpty()) {
            code = serve(Daemon.start(loaded, version(), log), configuration, preparation::await, ready -> {
                out.println(ready.text(options.json()));
                out.flush();
            });
        }
        return code.getAsInt();
    }

    /** Runs one daemon to its end. Returns the exit code, or empty if the node starts again for a recovery. */
    private static OptionalInt serve(
            Daemon daemon, Configuration configuration, Runnable prepare, Consumer<ReadyLine> announce) {
        LOG.atDebug().log("the admin listener answers");
        var hook = new Thread(daemon::close, "takhin-shutdown");
        Runtime.getRuntime().addShutdownHook(hook);
        boolean opened = false;
        try {
            prepare.run();
            daemon.open();
            opened = true;
        } finally {
            if (!opened || daemon.isClosed()) {
                if (!withdraw(hook)) {
                    awaitExit();
                }
                daemon.close();
            }
        }
        if (!daemon.isRestarting()) {
            announce.accept(ready(daemon, configuration));
        }
        return awaitEnd(daemon, hook, configuration.node().dataDir());
    }

    private static ReadyLine ready(Daemon daemon, Configuration configuration) {
        var ready = new ReadyLine(
                "1",
                version(),
                Integer.toString(configuration.node().id()),
                daemon.cluster().clusterId(),
                daemon.kafkaAddress().toString(),
                daemon.adminAddress().toString(),
                daemon.registryAddress().map(Object::toString).orElse(null),
                configuration.node().dataDir().toString());
        LOG.atInfo()
                .addKeyValue("kafka", ready.kafka())
                .addKeyValue("admin", ready.admin())
                .log("ready");
        return ready;
    }

    private static OptionalInt awaitEnd(Daemon daemon, Thread hook, Path directory) {
        try {
            var end = daemon.awaitEnd();
            if (end == NodeFaults.End.RESTART) {
                daemon.close();
                if (!withdraw(hook)) {
                    awaitExit();
                }
                return OptionalInt.empty();
            }
            var _ = withdraw(hook);
            if (end == NodeFaults.End.REMOVED) {
                daemon.close();
                RemovedMark.refuseIfUnexpected(directory);
                return OptionalInt.of(0);
            }
        } catch (InterruptedException e) {
            var _ = withdraw(hook);
            // Closes before restoring the interrupt status: interrupting other threads could close their log files.
            daemon.close();
            Thread.currentThread().interrupt();
        }
        return OptionalInt.of(ErrorCode.INTERNAL.exitCode());
    }

    /** Removes the shutdown hook. Returns false if the process is already exiting, in which case the hook runs. */
    private static boolean withdraw(Thread hook) {
        try {
            return Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            LOG.atDebug().setCause(e).log("the process is already ending");
            return false;
        }
    }

    /** Waits for the end of the process after a signal: a caller that ends it first would interrupt the shutdown. */
    private static void awaitExit() {
        try {
            Pause.of(Duration.ofSeconds(EXIT_TIMEOUT_S));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void warnIfOpenToNetwork(Configuration configuration) {
        var host = configuration.admin().listen().host();
        try {
            if (!InetAddress.getByName(host).isLoopbackAddress()) {
                LOG.atWarn()
                        .addKeyValue("host", host)
                        .log("the admin listener is reachable from other machines and requires no login");
            }
        } catch (UnknownHostException e) {
            LOG.atDebug().setCause(e).log("unknown host");
        }
    }

    @SuppressWarnings("SystemConsoleNull") // Since JDK 25 System.console() is null again without a terminal.
    private static boolean isTerminal() {
        var console = System.console();
        return console != null && console.isTerminal();
    }

    private static String version() {
        try (var in = Objects.requireNonNull(Serve.class.getResourceAsStream("version.txt"))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
