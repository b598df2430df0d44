package io.takhin.testing.ci;

import io.takhin.testing.Tally;
import io.takhin.testing.ci.TestResult.Status;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Follows the {@link SoakPlan} of the built clone in the working directory until the time is over: {@code Soak COMMIT
 * ISO_DURATION PATTERN [PROGRAM]}, where the program of a package runs the nodes. A failure does not end the run, and
 * the step in progress is finished. Exits 0 only if each step has run, tests have passed and none has failed.
 */
public final class Soak {

    private final Runner runner;
    private final Supplier<Duration> elapsed;
    private final Random random;
    private final PrintStream out;

    private final List<String> defects = new ArrayList<>();
    private Tally tally = Tally.NONE;
    private int passed;
    private int skipped;

    /** Runs one step to its end. */
    interface Runner {
        Outcome run(TestRun run) throws IOException, InterruptedException;
    }

    record Outcome(int exitCode, List<TestResult> results, Tally tally, Path log) {}

    Soak(Runner runner, Supplier<Duration> elapsed, Random random, PrintStream out) {
        this.runner = runner;
        this.elapsed = elapsed;
        this.random = random;
        this.out = out;
    }

    public static void main(String[] args) throws IOException, InterruptedException {
        var plan = SoakPlan.ofClone().matching(Pattern.compile(args[2]));
        var title = "commit " + args[0] + (args[2].isEmpty() ? "" : ", only " + args[2]);
        if (args.length > 3) {
            plan = plan.with("-Dtakhin.program=" + Path.of(args[3]).toRealPath());
            title += ", packaged nodes";
        }
        var logs = Path.of("target", "soak", Instant.now().toString().replaceAll("[-:]|\\.\\d+", ""));
        long startNs = System.nanoTime();
        var soak = new Soak(
                new MavenRunner(logs), () -> Duration.ofNanos(System.nanoTime() - startNs), new Random(), System.out);
        System.exit(soak.run(title, plan, Duration.parse(args[1])) ? 0 : 1);
    }

    /** Prints each step, then the defects again and the summary; returns whether the run has succeeded. */
    boolean run(String title, SoakPlan plan, Duration duration) throws IOException, InterruptedException {
        int reached = 0;
        while (reached < plan.once().size() && elapsed.get().compareTo(duration) < 0) {
            step(plan.once().get(reached++));
        }
        var seeded = plan.seeded();
        int explored = 0;
        while (!seeded.isEmpty() && elapsed.get().compareTo(duration) < 0) {
            step(seeded.get(explored++ % seeded.size()).with("-Dtakhin.seed=" + random.nextInt(1_000_000_000)));
        }
        defects.forEach(out::println);
        int omitted = plan.once().size() - reached + Math.max(0, seeded.size() - explored);
        out.printf(
                Locale.ROOT,
                "soak: %s, %.2f hours, %d faults, %d records, %d simulations, %d tests passed, %d skipped, %d"
                        + " defects%s%n",
                title,
                elapsed.get().toMillis() / 3_600_000.0,
                tally.faults(),
                tally.records(),
                tally.simulations(),
                passed,
                skipped,
                defects.size(),
                omitted == 0 ? "" : "; the time was too short for " + omitted + " steps");
        return defects.isEmpty() && passed > 0 && omitted == 0;
    }

    private void step(TestRun planned) throws IOException, InterruptedException {
        var run = planned.with("-Dtakhin.servers=" + (random.nextBoolean() ? "odd" : "even"))
                .with("-Dtakhin.startCache=true");
        var now = elapsed.get();
        out.printf(
                "%d:%02d:%02d %s %s%n",
                now.toHours(), now.toMinutesPart(), now.toSecondsPart(), run.test(), String.join(" ", run.options()));
        var outcome = runner.run(run);
        tally = tally.plus(outcome.tally());
        for (var result : outcome.results()) {
            switch (result.status()) {
                case PASSED -> passed++;
                case SKIPPED -> {
                    skipped++;
                    out.println("skipped " + result.name() + ": " + result.reason());
                }
                case FAILED -> defect(run.only(result), result.reason(), outcome.log());
            }
        }
        if (outcome.exitCode() != 0
                && outcome.results().stream().noneMatch(result -> result.status() == Status.FAILED)) {
            defect(run, "Maven exited with " + outcome.exitCode(), outcome.log());
        } else if (outcome.results().isEmpty()) {
            defect(run, "no test has run", outcome.log());
        }
    }

    private void defect(TestRun run, String reason, Path log) {
        defects.add("FAILED %s: %.300s%n  output: %s%n  repeat: %s".formatted(run.test(), reason, log, run.command()));
        out.println(defects.getLast());
    }
}
