package io.takhin.cli.names;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.names.PublicName.Role;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReleasedListsTest {

    private static final List<PublicName> NAMES =
            List.of(PublicName.optional("a", Role.INPUT, "list of text"), PublicName.value("a", Role.INPUT, "b"));

    @TempDir
    Path directory;

    @Test
    void addsAListForEachReleaseAndReplacesNone() throws IOException {
        // Given
        var lists = new ReleasedLists(directory);
        lists.add("0.9.0", NAMES);

        // When
        lists.add("0.10.0", List.of());

        // Then
        assertThrows(FileAlreadyExistsException.class, () -> lists.add("0.9.0", List.of()));
        assertEquals(List.of("0.10.0", "0.9.0"), lists.releases());
        assertEquals(NAMES, lists.read("0.9.0"));
    }

    @Test
    void refusesAListFromWhichALineWasDeleted() throws IOException {
        // Given
        var lists = new ReleasedLists(directory);
        lists.add("1.0.0", NAMES);
        Files.writeString(directory.resolve("1.0.0.tsv"), NAMES.getFirst().line() + "\n");

        // When
        var refusal = assertThrows(IOException.class, () -> lists.read("1.0.0"));

        // Then
        assertTrue(refusal.getMessage().contains("1.0.0.tsv was changed"), refusal::getMessage);
    }
}
