package io.takhin.cli.user;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PrivateFilesTest {

    private static final Duration LONG = Duration.ofSeconds(30);

    @TempDir
    Path directory;

    @Test
    void givesUpALockThatAnotherProcessKeeps() throws IOException {
        // Given
        var file = directory.resolve("lock");
        var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        var holder = new ProcessBuilder(
                        java, "-cp", System.getProperty("java.class.path"), Holder.class.getName(), file.toString())
                .start();
        try {
            assertEquals('!', holder.getInputStream().read());

            // When
            var failure = assertThrows(IOException.class, () -> PrivateFiles.lock(file, Duration.ofMillis(100)));

            // Then
            assertEquals("another takhin command holds its lock", failure.getMessage());
        } finally {
            holder.getOutputStream().close();
        }
        PrivateFiles.lock(file, LONG).close();
    }

    /** Holds the lock until its input ends. */
    static final class Holder {

        private Holder() {}

        public static void main(String[] arguments) throws IOException {
            try (var _ = PrivateFiles.lock(Path.of(arguments[0]), LONG)) {
                System.out.println("!");
                var _ = System.in.read();
            }
        }
    }
}
