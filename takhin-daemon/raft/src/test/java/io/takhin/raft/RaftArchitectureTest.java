package io.takhin.raft;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.util.concurrent.locks.LockSupport;

/** Raft groups know nothing of what a takhin cluster replicates. */
@AnalyzeClasses(packages = "io.takhin.raft", importOptions = ImportOption.DoNotIncludeTests.class)
class RaftArchitectureTest {

    @ArchTest
    static final ArchRule seesRatisAndCommonOnly = classes()
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "java..",
                    "javax.net..",
                    "org.slf4j..",
                    "org.jspecify..",
                    "org.apache.ratis..",
                    "io.takhin.common..",
                    "io.takhin.raft..");

    @ArchTest
    static final ArchRule connectionsKnowNoReplicas = noClasses()
            .that()
            .resideInAPackage("io.takhin.raft.peer..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.takhin.raft.group..", "io.takhin.raft.apply..", "io.takhin.raft.snapshot..");

    @ArchTest
    static final ArchRule neverPolls = noClasses()
            .should()
            .callMethod(LockSupport.class, "parkNanos", long.class)
            .orShould()
            .callMethod(Thread.class, "sleep", long.class)
            .because("a wait ends with the event that it is for");
}
