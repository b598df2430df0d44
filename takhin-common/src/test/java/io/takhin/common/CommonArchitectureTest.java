package io.takhin.common;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/**
 * The allowed dependencies of takhin-common. Every client command loads these classes, so they must stay few and small.
 */
@AnalyzeClasses(packages = "io.takhin.common", importOptions = ImportOption.DoNotIncludeTests.class)
class CommonArchitectureTest {

    @ArchTest
    static final ArchRule seesTheJdkAndJacksonOnly = classes()
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "java..",
                    "javax.net..",
                    "javax.crypto..",
                    "org.jspecify..",
                    "tools.jackson..",
                    "org.snakeyaml..",
                    "io.takhin.common..");

    @ArchTest
    static final ArchRule keepsDatabindAndYamlInConfig = noClasses()
            .that()
            .resideOutsideOfPackage("io.takhin.common.config..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("tools.jackson.databind..", "tools.jackson.dataformat..", "org.snakeyaml..")
            .because("databind costs a client command 35 ms at each start");
}
