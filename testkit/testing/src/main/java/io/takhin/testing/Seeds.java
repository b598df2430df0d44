package io.takhin.testing;

/**
 * The seeds of a simulation. Every build runs the same ones; {@code -Dtakhin.seed=N} runs that one, and
 * {@code -Dtakhin.seeds=COUNT} that many in a row.
 */
public record Seeds(long first, int count) {

    /** One run of a simulation. */
    @FunctionalInterface
    public interface Simulation {
        void run(long seed) throws Exception;
    }

    /** These seeds, unless the system properties name others. */
    public static Seeds byDefault(long first, int count) {
        var given = Long.getLong("takhin.seed");
        return new Seeds(given == null ? first : given, Integer.getInteger("takhin.seeds", given == null ? count : 1));
    }

    /**
     * Runs a simulation with each seed.
     *
     * @throws AssertionError at the first failure; its message begins with the option that repeats it
     */
    public void forEach(Simulation simulation) {
        for (long seed = first; seed < first + count; seed++) {
            try {
                simulation.run(seed);
            } catch (Exception | AssertionError e) {
                throw new AssertionError("-Dtakhin.seed=" + seed + ": " + e.getMessage(), e);
            }
        }
        new Tally(0, 0, count).print();
    }
}
