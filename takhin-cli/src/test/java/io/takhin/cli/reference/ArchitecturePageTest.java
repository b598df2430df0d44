package io.takhin.cli.reference;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.takhin.testing.Clone;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that all classes in ARCHITECTURE.md, CONTRIBUTING.md, docs/design.md and the READMEs of the daemon's modules
 * exist, and that the first names every package of the daemon.
 */
class ArchitecturePageTest {

    /** Tests run in their module's directory. */
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

    private static final Pattern CLASS = Pattern.compile("`(?:[a-z]+/)?([A-Z][a-z]+[A-Za-z]*)(?:[.(][^`]*)?`");
    private static final Pattern MEMBER = Pattern.compile("`([A-Z][a-z]+[A-Za-z]*)\\.([A-Za-z]+)[`(]");
    private static final Set<String> OF_OTHERS = Set.of("Optional", "Thread", "RuntimeException", "Error");

    private final String page;

    ArchitecturePageTest() throws IOException {
        page = Files.readString(ROOT.resolve("ARCHITECTURE.md"));
    }

    /** The README of the Raft module is left out, because it names classes of Ratis. */
    static Stream<String> pages() {
        var modules = Clone.modules().stream()
                .filter(module -> module.startsWith(Clone.file("takhin-daemon")) && !module.endsWith("raft"))
                .map(module -> Clone.ROOT.relativize(module) + "/README.md");
        return Stream.concat(Stream.of("ARCHITECTURE.md", "CONTRIBUTING.md", "docs/design.md"), modules);
    }

    @ParameterizedTest
    @MethodSource("pages")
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

    @ParameterizedTest
    @ValueSource(strings = {"ARCHITECTURE.md", "CONTRIBUTING.md"})
    void everyMemberThatItNamesIsInItsClass(String name) throws IOException {
        // Given
        var files = sources("src/main/java");
        var members =
                MEMBER.matcher(Files.readString(ROOT.resolve(name))).results().toList();

        // When
        var missing = new TreeSet<String>();
        for (var member : members) {
            if (!OF_OTHERS.contains(member.group(1)) && !declares(files, member.group(1), member.group(2))) {
                missing.add(member.group(1) + "." + member.group(2));
            }
        }

        // Then
        assertFalse(members.isEmpty(), "no member was found in the page");
        assertEquals(Set.of(), missing);
    }

    /** Whether a class of this name has a method or a record of that name. */
    private static boolean declares(Set<Path> files, String type, String member) throws IOException {
        for (var file : files) {
            if (file.endsWith(type + ".java")
                    && Pattern.compile(" " + member + "[(<]")
                            .matcher(Files.readString(file))
                            .find()) {
                return true;
            }
        }
        return false;
    }

    @Test
    void everyPackageOfTheDaemonIsNamed() throws IOException {
        // Given
        var daemon = "/src/main/java/io/takhin/daemon/";

        // When
        var missing = sources("src/main/java").stream()
                .map(file -> file.getParent().toString())
                .filter(directory -> directory.contains(daemon))
                .map(directory -> Path.of(directory.substring(directory.indexOf(daemon) + daemon.length())))
                .filter(path -> !isNamed(path))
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

    private static Set<Path> sources(String directory) {
        return Clone.modules().stream()
                .flatMap(module -> Clone.sources(module.resolve(directory)).stream())
                .collect(Collectors.toSet());
    }
}
