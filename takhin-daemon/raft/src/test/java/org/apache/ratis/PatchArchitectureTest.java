package org.apache.ratis;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import org.apache.ratis.util.ConcurrentUtils;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/**
 * Patches depend only on Ratis, the JDK and the rules for lost entries, and are checked for nulls like the other
 * modules.
 */
class PatchArchitectureTest {

    private static final String[] KNOWN = {
        "java..",
        "org.apache.ratis..",
        "com.yammer.metrics..",
        "org.slf4j..",
        "org.jspecify..",
        "io.takhin.raft",
        "io.takhin.raft.loss",
        "io.takhin.common.file"
    };

    @Test
    void patchesDependOnlyOnTheJdkAndThePatchedLibraries() throws IOException {
        classes()
                .that(arePatches())
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(KNOWN)
                .check(new ClassFileImporter()
                        .importUrl(ConcurrentUtils.class
                                .getProtectionDomain()
                                .getCodeSource()
                                .getLocation()));
    }

    /** Classes are marked one by one, because most classes of the packages are Ratis's. */
    @Test
    void everyPatchIsCheckedForNulls() throws ReflectiveOperationException, IOException {
        var unmarked = new TreeSet<String>();
        for (var patch : Originals.patches()) {
            if (!Class.forName(patch, false, PatchArchitectureTest.class.getClassLoader())
                    .isAnnotationPresent(NullMarked.class)) {
                unmarked.add(patch);
            }
        }
        assertEquals(Set.of(), unmarked, "add @NullMarked");
    }

    private static DescribedPredicate<JavaClass> arePatches() throws IOException {
        var patches = Originals.patches();
        return DescribedPredicate.describe(
                "are patches", type -> patches.contains(type.getName().replaceFirst("\\$.*", "")));
    }
}
