package io.takhin.cli.formats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.core.FeatureLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * What takhin stores and what nodes exchange only grows. A file for each release lists the members of its records, and
 * is never changed; {@code -Dtakhin.release=0.3.0} creates that of a release.
 */
class StoredRecordsTest {

    private static final Path RELEASES = Path.of("src/test/resources/formats");

    /** The released paths that have changed, each with the test that opens data in the earlier form. */
    private static final Map<String, Class<?>> MIGRATIONS = Map.of();

    /** Records that code names as {@code X.class}, but that are no format of takhin's own. */
    private static final List<Class<?>> NO_FORMATS = Stream.of(
                    // Parts of a format, for readers that need no more.
                    "LevelMark",
                    "NodeFiles$Peers",
                    "FormatRange$Header",
                    // Parts of a format before the first release, which is only read.
                    "Format3$Removed",
                    "Format3$Requester",
                    // Only used to filter and cast.
                    "Outcome$Done",
                    "Application$Outside",
                    "Application$Copied")
            .<Class<?>>map(MainClasses::named)
            .toList();

    @Test
    void everyReleaseAndThisOneReadEachOthersRecords() throws IOException {
        // Given
        var current = RecordList.of(FeatureLevel.NEWEST, Format.ALL);
        var made = System.getProperty("takhin.release");
        if (made != null) {
            Files.write(RELEASES.resolve("records-" + made + ".txt"), current.lines(), StandardOpenOption.CREATE_NEW);
        }
        assertTrue(Files.exists(RELEASES.resolve("records-49af00b69.txt")));

        try (var releases = Files.newDirectoryStream(RELEASES, "records-*.txt")) {
            for (var release : releases) {
                // When
                var problems = current.problemsWith(
                        RecordList.parse(Files.readAllLines(release)), Format.ALL, MIGRATIONS.keySet());

                // Then
                assertEquals("", String.join("\n", problems), release + ", see docs/design/upgrades.md");
            }
        }
    }

    @Test
    void everyRecordThatIsReadFromJsonIsListed() {
        // Given: a reader of JSON needs the class of its record
        var listed = Format.ALL.stream().map(Format::type).toList();

        // When
        var unlisted = MainClasses.literalsIn(StoredRecordsTest::mayReadFormats).stream()
                .filter(type -> type.isRecord() || (type.isSealed() && !type.isEnum()))
                .filter(type -> !listed.contains(type) && !NO_FORMATS.contains(type))
                .map(Class::getName)
                .toList();

        // Then
        assertEquals(List.of(), unlisted, "add them to Format.ALL");
    }

    /** The other packages have the admin RPC, the configuration and the formats of other programs. */
    private static boolean mayReadFormats(String className) {
        return className.matches(
                "io\\.takhin\\.(daemon\\.(?!admin\\.)|raft\\.|common\\.(backup|file|store)\\.|cli\\.user\\.).*");
    }
}
