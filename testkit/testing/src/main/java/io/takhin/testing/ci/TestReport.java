package io.takhin.testing.ci;

import io.takhin.testing.Clone;
import io.takhin.testing.ci.TestResult.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Lists the skipped tests and the slowest test classes of a build: {@code TestReport PAGE [NUMBER/COUNT]}. Exits 1 if
 * the build has not run the tests that the page names for each promise, as far as they belong to the {@link Shard}.
 */
public final class TestReport {

    private static final int SLOWEST = 25;
    private static final String PROMISES = "| promise | tests |";
    private static final Pattern TEST = Pattern.compile("`(\\w+(?:IT|Test))`");

    private static final Pattern NO_PRIVILEGE = Pattern.compile("needs root|who may mount");

    private TestReport() {}

    public static void main(String[] args) throws IOException {
        var results = new ArrayList<TestResult>();
        for (var module : Clone.modules()) {
            results.addAll(TestResult.readAll(module.resolve("target/surefire-reports")));
            results.addAll(TestResult.readAll(module.resolve("target/failsafe-reports")));
        }
        System.out.println("Skipped tests:");
        results.stream()
                .filter(result -> result.status() == Status.SKIPPED)
                .forEach(result -> System.out.println("  " + result.name() + ": " + result.reason()));
        printSlowest(results);
        var leftToSoak = SoakPlan.tagged().stream().map(TestRun::test).toList();
        var shard = args.length > 1 ? Shard.parse(args[1]) : Shard.ALL;
        var gaps = gaps(Files.readString(Path.of(args[0])), results, leftToSoak, shard);
        gaps.forEach(gap -> System.out.println(args[0] + ": " + gap));
        System.exit(gaps.isEmpty() ? 0 : 1);
    }

    private static void printSlowest(List<TestResult> results) {
        System.out.printf(
                "The slowest classes of %d tests, which took %.0f s together:%n",
                results.size(),
                results.stream().mapToDouble(TestResult::seconds).sum());
        results.stream()
                .collect(Collectors.toMap(TestResult::testClass, TestResult::seconds, Double::sum))
                .entrySet()
                .stream()
                .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
                .limit(SLOWEST)
                .forEach(slow -> System.out.printf("%6.0f s  %s%n", slow.getValue(), slow.getKey()));
    }

    /**
     * Compares the table of promises with the results. Each class in it must have run completely. A test may only be
     * skipped on a machine that allows no mounts or namespaces, and if another test of that promise has passed.
     *
     * @param leftToSoak the classes that have tests with the tag {@code soak}
     * @param shard the classes of other shards are ignored, so they can't stand in for a skipped test
     */
    static List<String> gaps(String page, List<TestResult> results, List<String> leftToSoak, Shard shard) {
        var rows = page.lines()
                .dropWhile(line -> !line.equals(PROMISES))
                .skip(2)
                .takeWhile(line -> line.startsWith("|"))
                .toList();
        if (rows.isEmpty()) {
            return List.of("the table of promises is missing");
        }
        var gaps = new ArrayList<String>();
        for (var row : rows) {
            var promise = '"' + row.split("\\|", -1)[1].strip() + '"';
            var named = TEST.matcher(row).results().map(test -> test.group(1)).toList();
            var classes = named.stream().filter(shard::contains).toList();
            if (classes.isEmpty() && !named.isEmpty()) {
                // Other shards check this promise.
                continue;
            }
            classes.stream()
                    .filter(name -> results.stream()
                            .noneMatch(result -> result.testClass().equals(name)))
                    .forEach(name -> gaps.add(name + " did not run, but guards " + promise));
            classes.stream()
                    .filter(leftToSoak::contains)
                    .forEach(name -> gaps.add(name + " has tests with the tag soak, but guards " + promise));
            results.stream()
                    .filter(result -> result.status() != Status.PASSED && classes.contains(result.testClass()))
                    .filter(result -> !NO_PRIVILEGE.matcher(result.reason()).find())
                    .forEach(result -> gaps.add(result.name() + " did not pass, but guards " + promise));
            if (results.stream()
                    .noneMatch(result -> result.status() == Status.PASSED && classes.contains(result.testClass()))) {
                gaps.add("no test has passed for " + promise);
            }
        }
        return gaps;
    }
}
