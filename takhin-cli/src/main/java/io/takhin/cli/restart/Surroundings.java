package io.takhin.cli.restart;

import java.time.Duration;

/** The operator, the clocks and the journal's file, as a rolling restart sees them. */
interface Surroundings {

    /** Reports progress. */
    void note(String line);

    /**
     * Warns that clients will notice the restart, and asks whether to continue.
     *
     * @throws io.takhin.common.error.TakhinException with REFUSED if not confirmed
     */
    void confirmOutage(String outage) throws InterruptedException;

    /** The wall clock, in ms since the epoch. */
    long nowMs();

    /** The monotonic clock, in ms. */
    long elapsedMs();

    void pause(Duration time) throws InterruptedException;

    /** Stores the journal, so that it outlasts this process. */
    void save(Journal journal);

    /** Whether a readable journal is stored. */
    boolean hasJournal();
}
