package io.takhin.cli.reference;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that all classes in ARCHITECTURE.md, CONTRIBUTING.md and docs/design.md exist, and that the first names every
 * package of the daemon.
 */
class ArchitecturePageTest {

    /** Tests run in their module's directory. */
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

    private static final Pattern CLASS = Pattern.compile("`(?:[a-z]+/)?([A-Z][a-z]+[A-Za-z]*)(?:[.(][^`]*)?`");
    private static final Set<String> OF_OTHERS =
            Set.of("UnifiedLog", "Optional", "Thread", "RuntimeException", "Error");

    private final String page;

    ArchitecturePageTest() throws IOException {
        page = Files.readString(ROOT.resolve("ARCHITECTURE.md"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"ARCHITECTURE.md", "CONTRIBUTING.md", "docs/design.md"})
    void everyClassThatItNamesExists(String name) throws IOException {
        // Given
        var text = Files.readString(ROOT.resolve(name));
        var classes = sources("src").stream()
                .map(file -> file.getFileName().toString().replace(".java", ""))
                .collect(Collectors.toSet());

        // When
        var named = new TreeSet<String>();
        CLASS.matcher(text).results().forEach(match -> named.add(match.group(1)));

        // Then
        assertFalse(named.isEmpty(), "no class was found in the page");
        named.removeAll(classes);
        named.removeAll(OF_OTHERS);
        assertEquals(Set.of(), named);
    }

    @Test
    void everyPackageOfTheDaemonIsNamed() throws IOException {
        // Given
        var daemon = ROOT.resolve("takhin-daemon/src/main/java/io/takhin/daemon");

        // When
        var missing = sources("src/main/java").stream()
                .filter(file -> file.startsWith(daemon))
                .map(file -> daemon.relativize(file.getParent()))
                .filter(path -> !path.toString().isEmpty() && !isNamed(path))
                .map(Path::toString)
                .collect(Collectors.toCollection(TreeSet::new));

        // Then
        assertEquals(Set.of(), missing);
    }

    /** Whether the page names a package, alone or with its parent packages. */
    private boolean isNamed(Path path) {
        return page.contains("`" + path.getFileName() + "`")
                || page.contains("`" + path.toString().replace('/', '.') + "`");
    }

    private static Set<Path> sources(String directory) throws IOException {
        var files = new TreeSet<Path>();
        for (var module :
                new String[] {"takhin-common", "takhin-raft", "takhin-daemon", "takhin-cli", "takhin-testing"}) {
            try (var found = Files.walk(ROOT.resolve(module).resolve(directory))) {
                found.filter(file -> file.toString().endsWith(".java")).forEach(files::add);
            }
        }
        return files;
    }
}
