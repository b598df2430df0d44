package io.takhin.cli.restart;

import java.time.Duration;

/** One wait of a rolling restart, with its deadline. It renews the lease, and reports what takes long. */
final class Waiting {

    static final Duration INTERVAL = Duration.ofMillis(250);

    private static final long QUIET_MS = 3_000;

    private final Surroundings surroundings;
    private final Runnable renewal;
    private final long startMs;
    private long notedMs;
    private String noted = "";

    Waiting(Surroundings surroundings, Runnable renewal) {
        this.surroundings = surroundings;
        this.renewal = renewal;
        this.startMs = surroundings.elapsedMs();
        this.notedMs = startMs;
    }

    boolean hasLasted(Duration time) {
        return surroundings.elapsedMs() - startMs >= time.toMillis();
    }

    /** Pauses before the next look at the state that is awaited. */
    void pause(String state) throws InterruptedException {
        if (!state.equals(noted) && surroundings.elapsedMs() - notedMs >= QUIET_MS) {
            surroundings.note("waiting: " + state);
            noted = state;
            notedMs = surroundings.elapsedMs();
        }
        renewal.run();
        surroundings.pause(INTERVAL);
    }
}
