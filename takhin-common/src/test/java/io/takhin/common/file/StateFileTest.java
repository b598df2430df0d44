package io.takhin.common.file;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.takhin.common.error.UnsupportedLevelException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StateFileTest {

    record Vote(String candidate) {}

    private static final Vote OLD = new Vote("the old and longer one");
    private static final Vote NEW = new Vote("né\n");

    @TempDir
    private Path directory;

    private StateFile<Vote> file;
    private byte[] older;
    private byte[] newer;

    @BeforeEach
    void writeTwice() throws IOException {
        file = new StateFile<>(directory.resolve("vote"), Vote.class);
        file.write(OLD);
        older = Files.readAllBytes(file.path());
        file.write(NEW);
        newer = Files.readAllBytes(file.path());
    }

    @Test
    void doesNotCallTheFileOfANewerReleaseDamagedNorReadItWithoutAMember() throws IOException {
        // Given
        record Restricted(String candidate, String doubt) {}
        new StateFile<>(file.path(), Restricted.class).write(new Restricted("n1", "lost entries"));
        var written = Files.readAllBytes(file.path());

        // When
        var refused = assertThrows(UnsupportedLevelException.class, file::read);

        // Then
        assertEquals(
                file.path() + " was written by a newer release ($: unknown member \"doubt\")", refused.getMessage());
        assertEquals(Optional.of(new Vote("n1")), file.readPart());
        assertEquals(Optional.empty(), file.repair());
        assertArrayEquals(written, Files.readAllBytes(file.path()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"vote", "vote.copy"})
    void survivesAndRepairsEveryFaultOfOneCopy(String name) throws IOException {
        // Given
        var copy = directory.resolve(name);
        var faults = new ArrayList<>(List.of(older, Arrays.copyOf(newer, newer.length + 1)));
        for (int at = 0; at < newer.length; at++) {
            var flipped = newer.clone();
            flipped[at] ^= (byte) (1 << (at % 8));
            faults.add(flipped);
            faults.add(Arrays.copyOf(newer, at));
        }

        // Then
        for (var fault : faults) {
            assertRepaired(Files.write(copy, fault));
        }
        Files.delete(copy);
        assertRepaired(copy);
    }

    private void assertRepaired(Path copy) throws IOException {
        assertEquals(Optional.of(NEW), file.read());
        assertEquals(Optional.of(copy), file.repair());
        assertEquals(-1, Arrays.mismatch(newer, Files.readAllBytes(copy)));
        assertEquals(Optional.empty(), file.repair());
    }

    @Test
    void hasTheOldRecordAfterACrashInTheFirstCopyAndTheNewOneAfterIt() throws IOException {
        // Given
        var second = directory.resolve("vote.copy");
        for (int written = 0; written <= newer.length; written++) {
            var torn = older.clone();
            System.arraycopy(newer, 0, torn, 0, written);

            // Then
            Files.write(file.path(), torn);
            Files.write(second, older);
            assertEquals(Optional.of(OLD), file.read());
            Files.write(file.path(), newer);
            Files.write(second, torn);
            assertEquals(Optional.of(NEW), file.read());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"vote", "vote.copy"})
    void overwritesTheOnlyIntactCopyLast(String unwritable) throws IOException {
        // Given
        Files.delete(directory.resolve(unwritable));
        Files.createDirectory(directory.resolve(unwritable));

        // When
        assertThrows(IOException.class, () -> file.write(OLD));

        // Then
        assertEquals(Optional.of(NEW), file.read());
    }

    @Test
    void namesTheFileIfNoCopyIsIntact() throws IOException {
        // Given
        Files.delete(file.path());
        Files.writeString(directory.resolve("vote.copy"), "");

        // When
        var damaged = assertThrows(DamagedFileException.class, file::read);

        // Then
        assertEquals(file.path() + " and its copy are damaged", damaged.getMessage());
        assertEquals(Optional.empty(), file.repair());
    }

    @Test
    void deletesBothCopies() throws IOException {
        // When
        file.delete();

        // Then
        assertEquals(Optional.empty(), file.read());
    }

    @ParameterizedTest
    @ValueSource(strings = {"vote", "vote.copy"})
    void repairsACopyThatHasTheContentOfAnotherFile(String name) throws IOException {
        // Given
        var other = new StateFile<>(directory.resolve("other"), Vote.class);
        for (int n = 0; n < 3; n++) {
            other.write(OLD);
        }

        // When
        var copy = Files.write(directory.resolve(name), Files.readAllBytes(other.path()));

        // Then
        assertRepaired(copy);
    }
}
