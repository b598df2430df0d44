package io.takhin.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** The clone of takhin that contains the working directory. Tests run in their module's directory. */
public final class Clone {

    /** The top directory, as an absolute path. */
    public static final Path ROOT = Stream.iterate(Path.of("").toAbsolutePath(), Objects::nonNull, Path::getParent)
            .filter(directory -> Files.isDirectory(directory.resolve(".mvn")))
            .findFirst()
            .orElseThrow(() -> new IllegalStateException("the working directory is not in a clone of takhin"));

    private Clone() {}

    /** The absolute path of a file that is named relative to the top directory. */
    public static Path file(String path) {
        return ROOT.resolve(path);
    }

    /** The directories of takhin's Maven modules that have sources, as sorted absolute paths. */
    public static List<Path> modules() {
        try (var paths = Files.walk(ROOT, 2)) {
            return paths.filter(path -> Files.exists(path.resolve("pom.xml")) && Files.exists(path.resolve("src")))
                    .filter(path -> !path.startsWith(file("examples")))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The Java files below a directory; none if the directory does not exist. */
    public static List<Path> sources(Path directory) {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (var files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(".java")).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
