package io.takhin.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each major release of JUnit runs an application's tests with the compiled extension. A script stands for takhin. */
class JUnitReleasesIT {

    private static final String NODE = """
        mkdir -p "$5"
        echo $$ >"$5/lock"
        echo "$5" >>"$STARTS"
        echo "log of node $3" >&2
        echo "$*"
        exec tail -f /dev/null
        """;

    /** Only the JUnit in the child process runs this class. */
    static final class Application {

        @RegisterExtension
        static final TakhinCluster TAKHIN = TakhinCluster.builder()
                .program(List.of("/bin/sh", "-c", NODE, "takhin"))
                .environment("STARTS", System.getProperty("starts"))
                .build();

        @Test
        void passes() {
            assertFalse(TAKHIN.bootstrapServers().isEmpty());
        }

        @Test
        void fails() {
            fail("under JUnit " + Test.class.getPackage().getImplementationVersion());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 6})
    void startsANodeShowsItsLogAfterAFailureAndRemovesIt(int junit, @TempDir Path directory) throws Exception {
        // Given
        var starts = directory.resolve("starts");
        var output = directory.resolve("output");
        var classes = String.join(
                File.pathSeparator, "target/junit/" + junit + ".jar", "target/classes", "target/test-classes");

        // When
        var run = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Dstarts=" + starts,
                        "-cp",
                        classes,
                        "org.junit.platform.console.ConsoleLauncher",
                        "execute",
                        "--select-class=" + Application.class.getName())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertTrue(run.waitFor(2, TimeUnit.MINUTES));
        } finally {
            run.destroyForcibly();
        }

        // Then
        var printed = Files.readString(output);
        for (var expected : List.of(
                " 1 tests successful",
                " 1 tests failed",
                "under JUnit " + (junit == 5 ? "1." : "6."),
                "log of node 1")) {
            assertTrue(printed.contains(expected), printed);
        }
        var directories = Files.readAllLines(starts);
        assertEquals(1, directories.size(), printed);
        assertFalse(Files.exists(Path.of(directories.getFirst())));
    }
}
