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

/** The commands of the pages for operators work one after the other. */
@Tag("soak")
class OperationsIT {

    @Test
    @Timeout(value = 6, unit = TimeUnit.MINUTES)
    void growsReplacesUpgradesAndRestores(@TempDir Path directory) throws IOException, InterruptedException {
        // When
        var out = PageCommands.run("operations.md", directory);

        // Then
        assertEquals(2, out.lines().filter("1000"::equals).count(), out);
        assertEquals(
                6,
                out.lines()
                        .filter(line -> line.matches("\\d +db\\d +restarted .*"))
                        .count(),
                out);
        assertTrue(out.contains("\nrestored and compared: "), out);
        assertTrue(out.contains("\nintact: 1 restore point"), out);
    }

    @Test
    @Timeout(value = 6, unit = TimeUnit.MINUTES)
    void securesThreeServersFromTheFirstMinute(@TempDir Path directory) throws IOException, InterruptedException {
        // When
        var out = PageCommands.run("security.md", directory, "kcat");

        // Then
        assertTrue(out.strip().endsWith("\n1000"), out);
    }

    @Test
    @Timeout(value = 6, unit = TimeUnit.MINUTES)
    void securesThreeServersFromTheTarball(@TempDir Path directory) throws IOException, InterruptedException {
        // When
        var out = PageCommands.run("tarball.md", directory, "kcat");

        // Then
        assertTrue(Pattern.compile("authorization: +enforce").matcher(out).find(), out);
        assertTrue(out.strip().endsWith("\n1000"), out);
    }
}
