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

/**
 * Checks that all classes in ARCHITECTURE.md, CONTRIBUTING.md, the design pages and the READMEs of the modules exist,
 * and that each module of the daemon names its packages in its README.
 */
class ArchitecturePageTest {

    /** Tests run in their module's directory. */
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

    private static final Pattern CLASS = Pattern.compile("`(?:[a-z]+/)?([A-Z][a-z]+[A-Za-z]*)(?:[.(][^`]*)?`");
    private static final Pattern MEMBER = Pattern.compile("`([A-Z][a-z]+[A-Za-z]*)\\.([A-Za-z]+)[`(]");
    private static final Set<String> OF_OTHERS =
            Set.of("Optional", "Thread", "RuntimeException", "Error", "EndTxn", "LogAppendTime");

    /** The README of the Raft module is left out, because it names classes of Ratis. */
    static Stream<String> maps() {
        var modules = Clone.modules().stream()
                .filter(module -> Files.exists(module.resolve("README.md")) && !module.endsWith("raft"))
                .filter(module -> Clone.ROOT.relativize(module).toString().startsWith("takhin-"))
                .map(module -> Clone.ROOT.relativize(module) + "/README.md");
        return Stream.concat(Stream.of("ARCHITECTURE.md", "CONTRIBUTING.md"), modules);
    }

    /** The page of the models is left out, because its names are those of the models. */
    static Stream<String> pages() throws IOException {
        try (var design = Files.list(Clone.file("docs/design"))) {
            var names = design.filter(page -> !page.endsWith("models.md"))
                    .map(page -> Clone.ROOT.relativize(page).toString())
                    .sorted()
                    .toList();
            return Stream.concat(maps(), names.stream());
        }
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
        assertFalse(named.isEmpty() && !name.startsWith("docs/"), "no class was found in the page");
        named.removeAll(classes);
        named.removeAll(OF_OTHERS);
        assertEquals(Set.of(), named);
    }

    @ParameterizedTest
    @MethodSource("maps")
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
        assertFalse(members.isEmpty() && !name.endsWith("/README.md"), "no member was found in the page");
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
    void everyPackageOfTheDaemonIsNamedByItsModule() throws IOException {
        // Given
        var missing = new TreeSet<String>();

        // When
        for (var module : Clone.modules()) {
            var top = module.resolve("src/main/java/io/takhin/daemon");
            for (var file : Clone.sources(top)) {
                var path = top.relativize(file.getParent());
                if (!file.getParent().equals(top) && !isNamed(path, Files.readString(module.resolve("README.md")))) {
                    missing.add(module.getFileName() + ": " + path);
                }
            }
        }

        // Then
        assertEquals(Set.of(), missing);
    }

    /** Whether a page names a package, alone or with its parent packages. */
    private static boolean isNamed(Path path, String page) {
        return page.contains("`" + path.getFileName() + "`")
                || page.contains("`" + path.toString().replace('/', '.') + "`");
    }

    private static Set<Path> sources(String directory) {
        return Clone.modules().stream()
                .flatMap(module -> Clone.sources(module.resolve(directory)).stream())
                .collect(Collectors.toSet());
    }
}
