package io.takhin.cli.user;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ContextFileTest {

    private static final Context DEV = new Context("dev", "127.0.0.1:7070", false);
    private static final Context PROD = new Context("prod", "db1:7070,[::1]:7070", true);

    @TempDir
    private Path home;

    private ContextFile file;

    @BeforeEach
    void setUp() {
        file = ContextFile.of(new UserDirectories(Map.of("HOME", home.toString())));
    }

    @Test
    void refusesAnEmptiedFileAnAliasAndADanglingLink() throws IOException {
        Files.createDirectories(file.path().getParent());
        for (var text : List.of("", "current: &x a\ncontexts: {a: {bootstrap: *x}}")) {
            Files.writeString(file.path(), text);
            var refused = assertThrows(TakhinException.class, file::read);
            assertTrue(refused.getMessage().contains(text.isEmpty() ? "is empty" : "aliases"), refused.getMessage());
        }
        Files.delete(file.path());
        Files.createSymbolicLink(file.path(), home.resolve("gone"));
        assertThrows(TakhinException.class, file::read);
    }

    @Test
    void refusesADanglingLinkToItsDirectory() throws IOException {
        // Given
        Files.createSymbolicLink(home.resolve(".config"), home.resolve("unmounted"));

        // When
        var refused = assertThrows(TakhinException.class, file::read);

        // Then
        assertEquals(
                home.resolve(".config") + ": the target of this link does not exist",
                refused.error().message());
    }

    @Test
    void aTruncatedFileHasNoContextWithoutItsProtection() throws IOException {
        // Given
        file.write(Contexts.NONE.with(PROD).using("prod"));
        var text = Files.readString(file.path());

        for (int length = 0; length < text.length(); length++) {
            // When
            write(text.substring(0, length));

            // Then
            try {
                assertTrue(file.read().all().stream().allMatch(Context::isProtected), text.substring(0, length));
            } catch (TakhinException e) {
                assertEquals(ErrorCode.USAGE, e.error().code());
            }
        }
    }

    @Test
    void readsWhatItWroteAndKeepsItForItsOwnerAlone() throws IOException {
        // Given
        var contexts = Contexts.NONE.with(PROD).with(DEV).using("prod");

        // When
        file.write(contexts);

        // Then
        assertEquals(contexts, file.read());
        assertEquals(home.resolve(".config/takhin/contexts.yaml"), file.path());
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file.path())));
        assertEquals(
                "rwx------",
                PosixFilePermissions.toString(
                        Files.getPosixFilePermissions(file.path().getParent())));
        try (var files = Files.list(file.path().getParent())) {
            assertEquals(List.of(file.path()), files.toList());
        }
    }

    @Test
    void writesThroughALinkAndKeepsIt() throws IOException {
        // Given
        var target = Files.createDirectory(home.resolve("dotfiles")).resolve("contexts.yaml");
        var link = home.resolve(".config/takhin/contexts.yaml");
        Files.createDirectories(link.getParent());
        Files.createSymbolicLink(link, link.getParent().relativize(target));

        // When
        file.write(Contexts.NONE.with(DEV));

        // Then
        assertTrue(Files.isSymbolicLink(link));
        assertTrue(Files.readString(target).contains("127.0.0.1:7070"));
    }

    @Test
    void hasNoContextsWithoutAFile() {
        assertEquals(Contexts.NONE, file.read());
    }

    @Test
    void takesWhatAPersonWrites() throws IOException {
        // Given
        write("""
            # mine

            current: "prod"   # for now
            contexts:
              prod:
                # both
                bootstrap: 'db1:7070,[::1]:7070'
                protected: true
              dev:
                bootstrap: 127.0.0.1:7070
            """);

        // When
        var contexts = file.read();

        // Then
        assertEquals(new Contexts("prod", List.of(DEV, PROD)), contexts);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "curent: a|1: unknown key \"curent\": expected current or contexts",
                "current|1: expected a mapping of keys to values",
                "contexts:\\n  a:\\n    bootstrap: x:1\\n    protected: yes|4: \"yes\": expected true or false",
                "contexts:\\n  a:\\n    protected: true|3: context \"a\" has no bootstrap",
                "contexts:\\n  a:\\n    bootstrap: x:1\\n  a:|4: invalid YAML: Duplicate Object property \"a\"",
                "contexts:\\n"
                        + "  a:\\n"
                        + "    bootstrap: x:1\\n"
                        + "    bootstrap: y:1|4: invalid YAML: Duplicate Object property \"bootstrap\"",
                "contexts:\\n   a:|2: context \"a\" has no bootstrap",
                "'  a:'|1: unknown key \"a\": expected current or contexts",
                "contexts:\\n    bootstrap: x:1|2: expected a mapping of keys to values",
            })
    void namesTheLineThatIsWrong(String text, String problem) throws IOException {
        // Given
        write(text.replace("\\n", "\n"));

        // When
        var failure = assertThrows(TakhinException.class, file::read);

        // Then
        assertEquals(file.path() + ":" + problem, failure.error().message());
        assertEquals(ErrorCode.USAGE, failure.error().code());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "version: 2",
                "contexts:\n  a:\n    bootstrap: x:1\n    proxy: y",
                "contexts:\n  a:\n    bootstrap: x:1\n    login:\n      certificate: y"
            })
    void doesNotChangeAFileWithTheKeysOfALaterRelease(String text) throws IOException {
        // Given
        write(text);

        // When
        var failure = assertThrows(TakhinException.class, () -> file.update(contexts -> contexts.with(DEV)));

        // Then
        assertTrue(String.valueOf(failure.error().hint()).contains("newer release"), failure::toString);
        assertEquals(text, Files.readString(file.path()));
    }

    private void write(String text) throws IOException {
        Files.createDirectories(file.path().getParent());
        Files.writeString(file.path(), text);
    }

    @Test
    void keepsNamesAndAddressesThatYamlWouldReadAsSomethingElse() {
        // Given
        var contexts = Contexts.NONE
                .with(new Context("null", "[::1]:7070", false))
                .with(new Context("1.10", "10:20", true))
                .using("null");

        // When
        file.write(contexts);

        // Then
        assertEquals(contexts, file.read());
    }
}
