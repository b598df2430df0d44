package io.takhin.cli.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.testing.Clone;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * What a released version has written is never replaced. If a test can't read one of these files any more, the program
 * is wrong: don't change a hash here. A new format adds files and lines.
 */
class PinnedFilesTest {

    /** The SHA-256 of the file {@code SHA256SUMS} of each archive, which lists all its other files but the README. */
    static final Map<String, String> ARCHIVES = Map.of(
            "49af00b69",
            "2fc5b67d4141aade69acac8916a4def5f77d27333f8610e08b4b9dddfd091c91",
            "a37c4adc4",
            "be4a66ec57261b8a15bd40816babed5845df24dddcf4f07bf62e78989f5f968c");

    private static final Map<String, String> FORMATS = Map.of(
            "takhin-cli/src/test/resources/formats/records-49af00b69.txt",
            "35854fb190db49a7ddf3608f6e00542d3f3c27f451d7e729e6fbd5cf54703bef",
            "takhin-daemon/cluster/src/test/resources/formats/level-1.txt",
            "b93b40a40acce1a563d42ced857dcd22430e3d37827480564dce22134695e869",
            "takhin-daemon/cluster/src/test/resources/formats/nodes-level-1.txt",
            "7c0878edf4b637772524e755adb83820fb469025d0cfce73449ca2b90ed58b56",
            "takhin-daemon/storage/src/test/resources/formats/logs-level-1.txt",
            "69ee934dabaad187e5329adf1a84e17c4043e2fe7a148c66450081b819b78ce1");

    private static final Path DIRECTORY = Clone.file("takhin-cli/src/test/resources/archives");
    private static final String SUMS = "SHA256SUMS";

    static Path archive(String name) {
        return DIRECTORY.resolve(name);
    }

    @Test
    void noArchiveIsReplaced() throws Exception {
        for (var name : ARCHIVES.keySet()) {
            // Given
            var sums = archive(name).resolve(SUMS);
            var listed = new TreeMap<String, String>();
            Files.readAllLines(sums).forEach(line -> listed.put(line.substring(66), line.substring(0, 64)));

            // When
            var found = new TreeMap<String, String>();
            try (var files = Files.walk(archive(name))) {
                for (var file : files.filter(Files::isRegularFile).toList()) {
                    found.put(archive(name).relativize(file).toString(), sha256(file));
                }
            }
            found.keySet().removeAll(Set.of(SUMS, "README.md"));

            // Then
            assertEquals(ARCHIVES.get(name), sha256(sums), sums + " must not change");
            assertEquals(listed, found, "the files of " + archive(name) + " must not change");
        }
    }

    @Test
    void everyArchiveWithChecksumsIsPinned() throws IOException {
        // When
        var found = new TreeSet<String>();
        try (var directories = Files.list(DIRECTORY)) {
            directories
                    .filter(directory -> Files.exists(directory.resolve(SUMS)))
                    .forEach(directory -> found.add(directory.getFileName().toString()));
        }

        // Then
        assertEquals(new TreeSet<>(ARCHIVES.keySet()), found);
    }

    @Test
    void noGoldenFileOfAFormatIsReplaced() throws Exception {
        for (var file : FORMATS.keySet()) {
            assertEquals(FORMATS.get(file), sha256(Clone.file(file)), file + " must not change");
        }
    }

    private static String sha256(Path file) throws IOException, NoSuchAlgorithmException {
        return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(file)));
    }
}
