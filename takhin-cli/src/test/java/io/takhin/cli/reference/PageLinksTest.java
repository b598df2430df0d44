package io.takhin.cli.reference;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.testing.Clone;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that links between the pages of the repository, and the addresses of pages in sources, lead to a file and, if
 * they name one, to a heading.
 */
class PageLinksTest {

    /** Tests run in their module's directory. */
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

    private static final Pattern LINK = Pattern.compile("]\\((?!https?:)([^)#\\s]*)(?:#([^)\\s]*))?\\)");
    private static final Pattern ADDRESS = Pattern.compile("\\b(docs/[\\w/-]+\\.md)(?:#([\\w-]+))?");
    private static final Pattern HEADING = Pattern.compile("^#+ (.+)$", Pattern.MULTILINE);
    private static final Pattern CODE_BLOCK = Pattern.compile("^```.*?^```", Pattern.MULTILINE | Pattern.DOTALL);
    private static final Pattern CODE = Pattern.compile("`[^`\n]*`");

    @Test
    void everyLinkLeadsToAFileAndAHeading() throws IOException {
        // Given
        var broken = new TreeSet<String>();
        int links = 0;

        // When
        for (var page : pages()) {
            var text = CODE.matcher(text(page)).replaceAll("");
            for (var link : LINK.matcher(text).results().toList()) {
                links++;
                var target = link.group(1).isEmpty()
                        ? page
                        : page.resolveSibling(link.group(1)).normalize();
                if (!exists(target, link.group(2))) {
                    broken.add(ROOT.relativize(page) + ": " + link.group());
                }
            }
        }

        // Then
        assertTrue(links > 0, "no link was found");
        assertEquals(Set.of(), broken);
    }

    @Test
    void everyAddressInASourceLeadsToAFileAndAHeading() throws IOException {
        // Given
        var broken = new TreeSet<String>();
        int addresses = 0;

        // When
        for (var source : sources()) {
            var text = Files.readString(source, StandardCharsets.ISO_8859_1).replace("\\-", "-");
            for (var address : ADDRESS.matcher(text).results().toList()) {
                addresses++;
                if (!exists(ROOT.resolve(address.group(1)), address.group(2))) {
                    broken.add(ROOT.relativize(source) + ": " + address.group());
                }
            }
        }

        // Then
        assertTrue(addresses > 0, "no address was found");
        assertEquals(Set.of(), broken);
    }

    /** Installed programs print these addresses in messages, man pages, alert rules and deployment files. */
    @ParameterizedTest
    @CsvSource({
        "docs/admin-api.md, reference/admin-api.md",
        "docs/configuration.md, reference/configuration.md",
        "docs/limits.md, reference/limits.md",
        "docs/migrating.md#data-of-a-build-before-the-first-release, guides/earlier-builds.md",
        "docs/oidc.md, guides/oidc.md",
        "docs/problems.md, reference/problems.md",
        "docs/security.md, guides/secure.md",
        "docs/security.md, guides/users.md"
    })
    void anAddressOfAnEarlierVersionLeadsToItsText(String address, String successor) throws IOException {
        // Given
        var parts = address.split("#", 2);
        var page = ROOT.resolve(parts[0]);

        // When, then
        assertTrue(exists(page, parts.length > 1 ? parts[1] : null), address);
        assertTrue(text(page).contains("](" + successor + ")"), () -> address + " does not link to " + successor);
    }

    private static boolean exists(Path page, @Nullable String anchor) throws IOException {
        return Files.exists(page) && (anchor == null || anchors(page).contains(anchor));
    }

    /** The files of the program and of its packages. */
    private static List<Path> sources() throws IOException {
        var directories = Stream.concat(
                Stream.of("man", "models", "packaging").map(ROOT::resolve),
                Clone.modules().stream().map(module -> module.resolve("src/main")));
        var sources = new ArrayList<Path>();
        for (var directory : directories.filter(Files::isDirectory).toList()) {
            try (var files = Files.walk(directory)) {
                files.filter(Files::isRegularFile).forEach(sources::add);
            }
        }
        return sources;
    }

    private static List<Path> pages() throws IOException {
        var pages = new ArrayList<Path>();
        for (var directory : List.of("docs", "bench", "examples/spring-boot", "takhin-daemon/raft/upstream")) {
            try (var files = Files.walk(ROOT.resolve(directory))) {
                files.filter(PageLinksTest::isPage).forEach(pages::add);
            }
        }
        for (var directory :
                Stream.concat(Stream.of(ROOT), Clone.modules().stream()).toList()) {
            try (var files = Files.list(directory)) {
                files.filter(PageLinksTest::isPage).forEach(pages::add);
            }
        }
        return pages;
    }

    private static boolean isPage(Path file) {
        return file.toString().endsWith(".md");
    }

    private static String text(Path page) throws IOException {
        return CODE_BLOCK.matcher(Files.readString(page)).replaceAll("");
    }

    /** The anchors that GitHub gives to the headings of a page. */
    private static Set<String> anchors(Path page) throws IOException {
        return HEADING.matcher(text(page))
                .results()
                .map(heading -> heading.group(1)
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\p{L}\\p{N} _-]", "")
                        .replace(' ', '-'))
                .collect(Collectors.toSet());
    }
}
