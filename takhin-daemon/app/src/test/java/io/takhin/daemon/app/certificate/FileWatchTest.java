package io.takhin.daemon.app.certificate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileWatchTest {

    @TempDir
    Path directory;

    private final List<String> read = new ArrayList<>();

    private void read(Path certificate, Path key) {
        try {
            var both = Files.readString(certificate) + Files.readString(key);
            if (!both.equals("AA") && !both.equals("BBBB")) {
                throw new IllegalArgumentException("the key belongs to another certificate");
            }
            read.add(both);
        } catch (IOException e) {
            throw new IllegalArgumentException(e);
        }
    }

    private void replace(Path file, String text) throws IOException {
        var next = directory.resolve("next");
        Files.writeString(next, text);
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }

    @Test
    void readsFilesAgainOnceAllOfThemHaveChanged() throws IOException {
        // Given
        var certificate = directory.resolve("crt");
        var key = directory.resolve("key");
        replace(certificate, "A");
        replace(key, "A");
        try (var watch = new FileWatch("test")) {
            watch.add(List.of(certificate.toString(), key.toString()), () -> read(certificate, key));

            // When
            watch.check();
            replace(certificate, "BB");
            watch.check();
            var between = watch.problem();
            replace(key, "BB");
            watch.check();
            watch.check();

            // Then
            assertEquals(List.of("BBBB"), read);
            assertEquals(
                    Optional.of("changed files can't be used, and a restart would fail: the key belongs to another"
                            + " certificate"),
                    between);
            assertEquals(Optional.empty(), watch.problem());
        }
    }
}
