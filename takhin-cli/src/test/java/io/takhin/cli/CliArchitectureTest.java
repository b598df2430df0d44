package io.takhin.cli;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.takhin.daemon.ClassFileText;
import java.util.List;
import java.util.stream.Stream;

/** Commands are clients of the admin protocol and must not depend on the daemon. */
@AnalyzeClasses(
        packages = "io.takhin.cli",
        importOptions = {ImportOption.DoNotIncludeTests.class, CliArchitectureTest.MayViolate.class})
class CliArchitectureTest {

    private static final String DAEMON = "io.takhin.daemon..";
    private static final List<String> LIBRARIES =
            List.of("org.apache.kafka..", "org.apache.ratis..", "net.openhft..", "org.slf4j..");

    /** Leaves out the classes that name none of these packages, because importing all takes 15 seconds. */
    static final class MayViolate implements ImportOption {

        private static final List<String> PREFIXES = Stream.concat(Stream.of(DAEMON), LIBRARIES.stream())
                .map(pattern -> pattern.replace("..", ".").replace('.', '/'))
                .toList();

        @Override
        public boolean includes(Location location) {
            return ClassFileText.mayContain(location, PREFIXES);
        }
    }

    @ArchTest
    static final ArchRule onlyServeReachesTheDaemon = noClasses()
            .that()
            .resideOutsideOfPackage("io.takhin.cli.serve..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage(DAEMON);

    @ArchTest
    static final ArchRule onlyMembersOfConsumerGroupsUseKafkasClient = noClasses()
            .that()
            .resideOutsideOfPackage("io.takhin.cli.record.group..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(LIBRARIES.toArray(String[]::new))
            .because("they are the daemon's; a command's start pays for every class it loads");
}
