package io.takhin.testing.ci;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.testing.Clone;
import io.takhin.testing.Seeds;
import io.takhin.testing.Tally;
import io.takhin.testing.ci.TestResult.Status;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SoakTest {

    private static final SoakPlan PLAN = new SoakPlan(
            List.of(new TestRun("m", "FirstIT", List.of()), new TestRun("m", "SecondIT", List.of())),
            List.of(new TestRun("m", "SeededTest", List.of("-Dtakhin.seeds=9"))));

    private static final Soak.Outcome PASSED = outcome(0, result(Status.PASSED, ""));

    private final List<TestRun> runs = new ArrayList<>();
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    @Test
    void runsTheRemainingTestsAndThenNewSeedsUntilTheTimeIsOver() throws Exception {
        // When
        boolean succeeded = soak(5, _ -> PASSED);

        // Then
        assertTrue(succeeded);
        assertEquals(
                List.of("FirstIT", "SecondIT", "SeededTest", "SeededTest", "SeededTest"),
                runs.stream().map(TestRun::test).toList());
        assertEquals(3, valuesOf("-Dtakhin.seed="));
        assertEquals(2, valuesOf("-Dtakhin.servers="));
        assertPrinted(
                "soak: commit abc, 5.00 hours, 10 faults, 150 records, 20 simulations, 5 tests passed, 0 skipped, 0"
                        + " defects\n");
    }

    @Test
    void continuesAfterAFailureAndPrintsTheCommandForItsSeedAlone() throws Exception {
        // Given
        var failure = assertThrows(AssertionError.class, () -> new Seeds(5, 9).forEach(seed -> assertTrue(seed < 7)));

        // When
        boolean succeeded =
                soak(4, step -> step == 3 ? outcome(1, result(Status.FAILED, failure.getMessage())) : PASSED);

        // Then
        assertFalse(succeeded);
        assertPrinted(
                "repeat: mvn verify -pl m -am '-Dit.test=SeededTest#holds' -Dtakhin.servers=\\w+ \\S+ -Dtakhin.seed=7"
                        + " -Dtest");
        assertPrinted("3 tests passed, 0 skipped, 1 defects");
    }

    @Test
    void failsIfATestProcessHasCrashedAfterATestPassed() throws Exception {
        assertFalse(soak(3, _ -> outcome(1, result(Status.PASSED, ""))));
        assertPrinted("FAILED FirstIT: Maven exited with 1");
    }

    @Test
    void failsIfAStepHasFoundNoTest() throws Exception {
        assertFalse(soak(3, step -> step == 1 ? PASSED : outcome(0)));
        assertPrinted("FAILED SecondIT: no test has run");
    }

    @Test
    void failsIfAllTestsWereSkipped() throws Exception {
        assertFalse(soak(3, _ -> outcome(0, result(Status.SKIPPED, "not root"))));
        assertPrinted("0 tests passed, 3 skipped");
    }

    @Test
    void failsIfTheTimeWasTooShortForANewSeed() throws Exception {
        assertFalse(soak(2, _ -> PASSED));
        assertPrinted("0 defects; the time was too short for 1 steps");
    }

    @Test
    void plansOnlyTestsThatExist() throws Exception {
        // When
        var plan = SoakPlan.ofClone();

        // Then
        assertTrue(plan.once().stream().anyMatch(run -> run.options().contains("-Dgroups=soak")));
        for (var run :
                Stream.concat(plan.once().stream(), plan.seeded().stream()).toList()) {
            var name = (run.test() + "#*").split("#", -1);
            var source = SoakPlan.testSources(Clone.file(run.module())).stream()
                    .filter(file -> file.endsWith(name[0] + ".java"))
                    .findFirst()
                    .orElseThrow(() -> new AssertionError(run.test()));
            var method = Pattern.compile("void " + name[1].replace("*", "\\w*") + "\\(");
            assertTrue(method.matcher(Files.readString(source)).find(), run.test());
        }
    }

    /** Each step takes an hour; they are counted from 1. */
    private boolean soak(int hours, Function<Integer, Soak.Outcome> outcomeOfStep) throws Exception {
        Soak.Runner runner = run -> {
            runs.add(run);
            return outcomeOfStep.apply(runs.size());
        };
        return new Soak(
                        runner,
                        () -> Duration.ofHours(runs.size()),
                        new Random(1),
                        new PrintStream(out, true, StandardCharsets.UTF_8))
                .run("commit abc", PLAN, Duration.ofHours(hours));
    }

    private long valuesOf(String option) {
        return runs.stream()
                .flatMap(run -> run.options().stream())
                .filter(word -> word.startsWith(option))
                .distinct()
                .count();
    }

    private void assertPrinted(String pattern) {
        var text = out.toString(StandardCharsets.UTF_8);
        assertTrue(Pattern.compile(pattern).matcher(text).find(), text);
    }

    private static TestResult result(Status status, String reason) {
        return new TestResult("SeededTest", "holds", status, reason, 1);
    }

    private static Soak.Outcome outcome(int exitCode, TestResult... results) {
        return new Soak.Outcome(exitCode, List.of(results), Tally.parse(new Tally(2, 30, 4).line()), Path.of("log"));
    }
}
