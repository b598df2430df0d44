package io.takhin.cli;

import io.takhin.cli.console.ProcessConsole;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs a standalone daemon, then node 1 of a cluster, in one process to record an AOT cache. Used only by the build of
 * the packages.
 */
final class ServeTraining {

    private static final Duration CLOSE_TIMEOUT = Duration.ofMinutes(1);

    private ServeTraining() {}

    /**
     * Runs both daemons with data in a directory; each prints its addresses. A line on standard input stops the first,
     * SIGTERM the second.
     *
     * @param words the directory, the Raft address of the node, and the value for {@code --initial-voters}
     */
    public static void main(String[] words) throws IOException, InterruptedException {
        var directory = Path.of(words[0]);
        var alone = configuration(directory.resolve("alone"));
        var first = Thread.ofPlatform().daemon().name("takhin-train").start(() -> serve(alone, List.of("--dev")));
        var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        if (input.readLine() == null) {
            throw new IOException("standard input ended before the first daemon was used");
        }
        first.interrupt();
        if (!first.join(CLOSE_TIMEOUT)) {
            throw new IOException("the first daemon did not end within " + CLOSE_TIMEOUT);
        }
        serve(
                configuration(directory.resolve("member")),
                List.of("--id", "1", "--raft", words[1], "--initial-voters", words[2]));
    }

    /** Writes a configuration file, which every installed daemon reads. */
    private static Path configuration(Path data) throws IOException {
        return Files.writeString(data.resolveSibling(data.getFileName() + ".yaml"), """
            node:
              dataDir: %s
            kafka:
              listen: 127.0.0.1:0
            admin:
              listen: 127.0.0.1:0
            """.formatted(data));
    }

    private static void serve(Path configuration, List<String> more) {
        var line = new ArrayList<>(List.of("serve", "--config", configuration.toString(), "-o", "json"));
        line.addAll(more);
        var _ = Main.run(ProcessConsole.open(), line);
    }
}
