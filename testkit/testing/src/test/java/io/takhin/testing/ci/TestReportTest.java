package io.takhin.testing.ci;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.testing.ci.TestResult.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TestReportTest {

    private static final String PAGE = """
        | promise | tests |
        |---|---|
        | durability | `KillIT`, `DiskIT` |

        | other | `OtherIT` |
        """;

    @Test
    void acceptsAClassThatNeedsRootIfAnotherOneGuardsThePromise() {
        assertEquals(List.of(), gaps(result("KillIT", Status.PASSED), result("DiskIT", Status.SKIPPED)));
    }

    @Test
    void reportsAClassThatHasLeftTheBuild() {
        assertEquals(List.of("DiskIT did not run, but guards \"durability\""), gaps(result("KillIT", Status.PASSED)));
    }

    @Test
    void reportsAPromiseWhoseTestsWereAllSkipped() {
        assertEquals(
                List.of("no test has passed for \"durability\""),
                gaps(
                        result("KillIT", Status.SKIPPED),
                        result("DiskIT", Status.SKIPPED),
                        result("OtherIT", Status.PASSED)));
    }

    @Test
    void reportsSingleTestsThatAreDisabledOrLeftToSoakRuns() {
        // Given
        var disabled = new TestResult("KillIT", "other", Status.SKIPPED, "too slow", 0);
        var results = List.of(result("KillIT", Status.PASSED), disabled, result("DiskIT", Status.PASSED));

        // When
        var gaps = TestReport.gaps(PAGE, results, List.of("DiskIT"), Shard.ALL);

        // Then
        assertEquals(
                List.of(
                        "DiskIT has tests with the tag soak, but guards \"durability\"",
                        "KillIT#other did not pass, but guards \"durability\""),
                gaps);
    }

    @Test
    void reportsEachMissingClassInExactlyOneShard() {
        // When
        var missing = IntStream.rangeClosed(1, 4)
                .mapToObj(number -> TestReport.gaps(PAGE, List.of(), List.of(), new Shard(number, 4)))
                .flatMap(List::stream)
                .filter(gap -> gap.contains("did not run"))
                .sorted()
                .toList();

        // Then
        assertEquals(
                List.of(
                        "DiskIT did not run, but guards \"durability\"",
                        "KillIT did not run, but guards \"durability\""),
                missing);
    }

    @Test
    void acceptsAShardThatHasRunOnlyItsOwnClasses() {
        for (int number = 1; number <= 4; number++) {
            // Given
            var shard = new Shard(number, 4);
            var results = Stream.of("KillIT", "DiskIT")
                    .filter(shard::contains)
                    .map(testClass -> result(testClass, Status.PASSED))
                    .toList();

            // When
            var gaps = TestReport.gaps(PAGE, results, List.of(), shard);

            // Then
            assertEquals(List.of(), gaps);
        }
    }

    @Test
    void takesAnIncompleteReportForAFailure(@TempDir Path reports) throws IOException {
        Files.writeString(reports.resolve("TEST-a.KillIT.xml"), "<testsuite>");
        assertEquals(
                List.of(new TestResult("KillIT", "", Status.FAILED, "its report is incomplete", 0)),
                TestResult.readAll(reports));
    }

    @Test
    void reportsAPageWithoutPromises() {
        assertEquals(
                List.of("the table of promises is missing"),
                TestReport.gaps("# Page", List.of(), List.of(), Shard.ALL));
    }

    @Test
    void readsEachKindOfResult(@TempDir Path reports) throws IOException {
        // Given
        Files.writeString(reports.resolve("TEST-a.KillIT.xml"), """
            <testsuite name="a.KillIT">
              <testcase name="passes(String)[2]" classname="a.KillIT" time="1.5"/>
              <testcase name="fails" classname="a.KillIT" time="0"><failure message="lost&#10;log"/></testcase>
              <testcase name="" classname="a.KillIT" time="0"><error>no start</error></testcase>
              <testcase name="skips" classname="a.KillIT" time="0"><skipped message="not root"/></testcase>
            </testsuite>
            """);

        // When
        var results = TestResult.readAll(reports);

        // Then
        assertEquals(
                List.of(
                        new TestResult("KillIT", "passes", Status.PASSED, "", 1.5),
                        new TestResult("KillIT", "fails", Status.FAILED, "lost", 0),
                        new TestResult("KillIT", "", Status.FAILED, "no start", 0),
                        new TestResult("KillIT", "skips", Status.SKIPPED, "not root", 0)),
                results);
    }

    private static List<String> gaps(TestResult... results) {
        return TestReport.gaps(PAGE, List.of(results), List.of(), Shard.ALL);
    }

    private static TestResult result(String testClass, Status status) {
        return new TestResult(testClass, "test", status, "a network namespace needs root", 0);
    }
}
