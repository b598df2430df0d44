package io.takhin.junit.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;

/** A new directory that is deleted when it is closed, or when this JVM ends, even by SIGKILL. */
public final class TemporaryDirectory implements AutoCloseable {

    private final Reaper reaper = Reaper.get();
    private final Path path = Files.createTempDirectory("takhin-").toAbsolutePath();

    /** Creates the directory in {@code java.io.tmpdir}, accessible only to this user. */
    public TemporaryDirectory() throws IOException {
        reaper.add(path);
    }

    /** The absolute path of the directory. */
    public Path path() {
        return path;
    }

    /** Deletes the directory. The processes that write to it must have ended. */
    @Override
    public void close() throws IOException {
        try (var files = Files.walk(path)) {
            for (var file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
        reaper.remove(path);
    }
}
