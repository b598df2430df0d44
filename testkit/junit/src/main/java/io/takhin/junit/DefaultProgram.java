package io.takhin.junit;

import io.takhin.junit.process.TemporaryDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.jspecify.annotations.Nullable;

/** Finds the takhin executable for clusters that don't specify one. Thread-safe. */
final class DefaultProgram {
    /** The single executable file, which is all that the artifact takhin-program contains. */
    private static final String RESOURCE = "io/takhin/program/takhin";

    private static @Nullable Path unpacked;

    private DefaultProgram() {}

    /**
     * Returns the value of the system property {@code takhin.program} if it is set. Otherwise unpacks the executable of
     * the artifact takhin-program to a file that is deleted when this JVM ends. Without the artifact, returns a name to
     * look up on the PATH.
     */
    static synchronized String find() throws IOException {
        var named = System.getProperty("takhin.program", "");
        if (!named.isEmpty()) {
            return named;
        }
        if (unpacked == null) {
            try (var content = DefaultProgram.class.getClassLoader().getResourceAsStream(RESOURCE)) {
                if (content == null) {
                    return "takhin";
                }
                var file = new TemporaryDirectory().path().resolve("takhin");
                Files.copy(content, file);
                unpacked = Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
            }
        }
        return unpacked.toString();
    }
}
