package io.takhin.cli.names;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.testing.Clone;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * What was written for a release keeps working, unless the changelog has an upgrade step for it. Commands and nodes of
 * different releases work together. {@code -Dtakhin.release=VERSION} adds the list of a release.
 */
class PublicNamesTest {

    private static final ReleasedLists LISTS =
            new ReleasedLists(Clone.file("takhin-cli/src/test/resources/public-names"));

    private static List<PublicName> present;
    private static Changelog changelog;

    @BeforeAll
    static void list() throws IOException {
        present = PublicNames.all();
        changelog = new Changelog(Files.readString(Clone.file("CHANGELOG.md")));
        var release = System.getProperty("takhin.release");
        if (release != null) {
            LISTS.add(release, present);
        }
    }

    @Test
    void keepsTheNamesOfEveryReleaseOrHasAnUpgradeStep() throws IOException {
        // When
        var missing = new ArrayList<String>();
        for (var release : LISTS.releases()) {
            missing.addAll(changelog.missingSteps(release, Breaks.between(LISTS.read(release), present)));
        }

        // Then
        assertTrue(missing.isEmpty(), () -> String.join("\n", missing));
    }

    @Test
    void hasAListForEachReleaseOfTheChangelog() throws IOException {
        assertEquals(changelog.releases(), LISTS.releases());
    }

    @Test
    void keepsTheListOfTheFirstRelease() throws IOException {
        assertEquals("49af00b69", LISTS.releases().getLast());
        assertEquals(
                "018d85b4ec2c16a6cb48a29657b0fe85d66a1ca0587528c0ab63599f79b0d605  49af00b69.tsv",
                LISTS.sum("49af00b69"));
    }
}
