package io.takhin.daemon;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.util.List;

/** How code waits, tests included. */
@AnalyzeClasses(packages = "io.takhin.daemon", importOptions = DaemonWaitsTest.MayWait.class)
class DaemonWaitsTest {

    private static final String SLEEP = "sleep";
    private static final List<String> POLLS = List.of("parkNanos", "parkUntil", "yield");

    /** Leaves out the classes that can't violate a rule, because importing all takes half a minute. */
    static final class MayWait implements ImportOption {

        @Override
        public boolean includes(Location location) {
            return ClassFileText.mayContain(location, List.of(SLEEP)) || ClassFileText.mayContain(location, POLLS);
        }
    }

    @ArchTest
    static final ArchRule neverSleeps = noClasses()
            .should()
            .callMethodWhere(describe(
                    "the target is a sleep",
                    (JavaMethodCall call) -> call.getName().equals(SLEEP)))
            .because("a wait has a condition and a deadline");

    @ArchTest
    static final ArchRule neverPolls = noClasses()
            .that(describe("are not tests", DaemonWaitsTest::isMain))
            .should()
            .callMethodWhere(
                    describe("the target waits for a time", (JavaMethodCall call) -> POLLS.contains(call.getName())))
            .because("a wait ends with the event that it is for");

    private static boolean isMain(JavaClass type) {
        return type.getSource()
                .map(source -> new MainClasses().includes(Location.of(source.getUri())))
                .orElse(false);
    }
}
