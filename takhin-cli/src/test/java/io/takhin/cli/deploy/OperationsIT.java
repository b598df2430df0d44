package io.takhin.cli.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands of the guides for operators work one after the other. */
@Tag("soak")
class OperationsIT {

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void securesLoadsReplacesUpgradesAndRestores(@TempDir Path directory) throws IOException, InterruptedException {
        // Given
        var commands =
                PageCommands.of("cluster.md", "users.md", "records.md", "replace-node.md", "upgrade.md", "backup.md")
                        + "takhin topic delete events --yes\n"
                        + PageCommands.of("restore.md");

        // When
        var out = PageCommands.run(commands, directory, "kcat", "openssl");

        // Then
        assertEquals(2, out.lines().filter("1000"::equals).count(), out);
        assertEquals(2, out.lines().filter("100000"::equals).count(), out);
        assertEquals(
                9,
                out.lines()
                        .filter(line -> line.matches("\\d +db\\d +restarted .*"))
                        .count(),
                out);
        assertTrue(out.contains("\nrestored and compared: "), out);
        assertTrue(out.contains("\nintact: 1 restore point"), out);
    }

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void growsOnATrustedNetwork(@TempDir Path directory) throws IOException, InterruptedException {
        // When
        var out = PageCommands.run(PageCommands.of("trusted-network.md"), directory);

        // Then
        assertTrue(Pattern.compile("Voters: +3 of 3 alive").matcher(out).find(), out);
    }

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void securesThreeServersFromTheTarball(@TempDir Path directory) throws IOException, InterruptedException {
        // When
        var out = PageCommands.run(PageCommands.of("tarball.md", "users.md"), directory, "kcat");

        // Then
        assertTrue(Pattern.compile("authorization: +enforce").matcher(out).find(), out);
        assertTrue(out.strip().endsWith("\n1000"), out);
    }
}
