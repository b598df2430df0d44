package io.takhin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.Location;
import io.takhin.daemon.MainClasses;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** One word for one thing. This module has the production code of all others on its class path. */
class ProgramNamesTest {

    private static final Pattern UNQUALIFIED =
            Pattern.compile("(?<!Raft|Data|Metadata|Consumer|Share|Streams)Group(?!Commit)");

    @Test
    void theNameOfAClassSaysWhichKindOfGroupItMeans() {
        // Given
        var program = new ClassFileImporter()
                .withImportOption(new MainClasses())
                .withImportOption(ProgramNamesTest::mayBeUnqualified)
                .importPackages("io.takhin");

        // When
        var unqualified = program.stream()
                .filter(JavaClass::isTopLevelClass)
                .map(JavaClass::getSimpleName)
                .filter(name -> UNQUALIFIED.matcher(name).find())
                .collect(Collectors.toCollection(TreeSet::new));

        // Then
        assertEquals(Set.of(), unqualified);
    }

    /** Selects top-level classes by the names of their files, because importing all classes takes 20 seconds. */
    private static boolean mayBeUnqualified(Location location) {
        var uri = location.asURI().toString();
        var file = uri.substring(uri.lastIndexOf('/') + 1);
        return !file.endsWith(".class")
                || (!file.contains("$") && UNQUALIFIED.matcher(file).find());
    }
}
