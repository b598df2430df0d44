package io.takhin.testing;

import java.util.regex.Pattern;

/**
 * What a test has covered. A test prints it after its last assertion, and a soak run adds up these lines.
 *
 * @param faults the faults that were injected into real processes
 * @param records the records that those processes acknowledged, and that were compared afterwards
 * @param simulations the seeds that were simulated
 */
public record Tally(long faults, long records, long simulations) {

    public static final Tally NONE = new Tally(0, 0, 0);

    private static final Pattern LINE = Pattern.compile("tally: (\\d+) faults, (\\d+) records, (\\d+) simulations");

    /** Prints the tally of a test with real processes. */
    public static void print(long faults, long records) {
        new Tally(faults, records, 0).print();
    }

    void print() {
        System.out.println(line());
    }

    /** The line that {@link #parse} reads. */
    public String line() {
        return "tally: " + faults + " faults, " + records + " records, " + simulations + " simulations";
    }

    /** The tally in a line of a test's output, or {@link #NONE}. */
    public static Tally parse(String line) {
        var found = LINE.matcher(line);
        return found.find()
                ? new Tally(
                        Long.parseLong(found.group(1)), Long.parseLong(found.group(2)), Long.parseLong(found.group(3)))
                : NONE;
    }

    public Tally plus(Tally other) {
        return new Tally(faults + other.faults, records + other.records, simulations + other.simulations);
    }
}
