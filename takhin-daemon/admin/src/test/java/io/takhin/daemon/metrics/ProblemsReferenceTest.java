package io.takhin.daemon.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.admin.cluster.Problem;
import io.takhin.testing.Clone;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The page of problems that is checked in is what the code says now. */
class ProblemsReferenceTest {

    private static final String COMMAND = "mvn -pl takhin-daemon/app -am test -Dtest=ProblemsReferenceTest"
            + " -Dsurefire.failIfNoSpecifiedTests=false -Dtakhin.references=write";

    /** Tests run in their module's directory. */
    private static final Path PAGE = Clone.file("docs/reference/problems.md");

    private static final String START = """
        # Problems

        These are all the codes that `takhin health`, the web UI and the metric `takhin_problem` report. A test writes this page from the code.

        An *error* makes the cluster unhealthy: `takhin health` exits 10, and the alert `TakhinUnhealthy` fires after 15 minutes.
        A *warning* fails only `takhin health --strict`, and fires `TakhinHealthWarning`. Some problems have further effects:

        - *delays restarts*: `takhin wait in-sync` and `takhin wait caught-up` wait for its end. They ignore the others, for several of which a restart is the remedy.
        - *yields leadership*: the node transfers its leadership to one that does not have the problem.
        - *refuses leadership*: the node transfers its leadership to any node that can lead, and takes none.

        A user who may not describe all topics sees the code and the next step of each problem, but no message that may name a hidden topic.
        """;

    @Test
    void listsEveryProblem() throws IOException {
        // When
        var page = START
                + Stream.of(Problem.Subject.values())
                        .map(ProblemsReferenceTest::section)
                        .collect(Collectors.joining());
        if ("write".equals(System.getProperty("takhin.references"))) {
            Files.writeString(PAGE, page);
        }

        // Then
        var present = Files.exists(PAGE) ? Files.readString(PAGE) : "";
        assertEquals(page, present, () -> "docs/reference/problems.md is stale; regenerate it: " + COMMAND);
    }

    private static String section(Problem.Subject subject) {
        var title = switch (subject) {
            case NODE -> "Nodes";
            case RAFT_GROUP -> "Raft groups";
            case PARTITION -> "Partitions";
            case DISK -> "Disks";
            case CLIENT -> "Clients";
            case MEMORY -> "Memory";
            case BACKUP -> "Backups";
            case MIRROR -> "Mirrors";
        };
        return Stream.of(Problem.values())
                .filter(problem -> problem.subject() == subject)
                .map(problem -> "| `%s` | %s | %s | %s |%n"
                        .formatted(problem.code(), effects(problem), problem.meaning(), problem.nextStep()))
                .collect(Collectors.joining(
                        "",
                        "%n## %s%n%n| code | effects | meaning | next step |%n|---|---|---|---|%n".formatted(title),
                        ""));
    }

    private static String effects(Problem problem) {
        var leadership = problem.refusesLeadership() ? ", refuses leadership" : ", yields leadership";
        return problem.severity()
                + (problem.delaysRestarts() ? ", delays restarts" : "")
                + (problem.yieldsLeadership() ? leadership : "");
    }
}
