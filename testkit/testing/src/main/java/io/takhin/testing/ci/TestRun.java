package io.takhin.testing.ci;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * One step of a soak run.
 *
 * @param test a class, or {@code Class#method}
 * @param options the arguments for Maven that set system properties
 */
record TestRun(String module, String test, List<String> options) {

    /** How the message of a simulation's failure begins. */
    private static final Pattern FAILED_SEED = Pattern.compile("(-Dtakhin\\.seed=\\d+): ");

    TestRun with(String option) {
        var all = new ArrayList<>(options);
        all.add(option);
        return new TestRun(module, test, List.copyOf(all));
    }

    /** Returns this run reduced to one failed test and, for a simulation, to the seed that failed. */
    TestRun only(TestResult failure) {
        var seed = FAILED_SEED.matcher(failure.reason());
        if (!seed.lookingAt()) {
            return new TestRun(module, failure.name(), options);
        }
        var others = options.stream()
                .filter(option -> !option.startsWith("-Dtakhin.seed"))
                .toList();
        return new TestRun(module, failure.name(), others).with(seed.group(1));
    }

    /** The arguments for Maven, without goals. Failsafe runs unit tests as well if they are named. */
    List<String> arguments() {
        var all = new ArrayList<>(List.of("-pl", module, "-am", "-Dit.test=" + test));
        all.addAll(options);
        all.addAll(List.of(
                "-Dtest=none", "-Dsurefire.failIfNoSpecifiedTests=false", "-Dfailsafe.failIfNoSpecifiedTests=false"));
        return all;
    }

    /** The shell command that builds a clone and repeats this run. */
    String command() {
        return arguments().stream()
                .map(word -> word.matches("[\\w.,=-]+") ? word : "'" + word + "'")
                .collect(Collectors.joining(" ", "mvn verify ", ""));
    }
}
