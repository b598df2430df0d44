package io.takhin.cli.restart;

/**
 * Identifies the process of a node at one time.
 *
 * @param atMs the time of this machine, in ms since the epoch
 * @param nodeMs the time of the node, in ms since the epoch; 0 if it has not answered
 * @param uptimeMs the uptime of its process; 0 if it has not answered
 */
record Sighting(long atMs, long nodeMs, long uptimeMs) {

    /** The sighting of a node that has not answered. */
    static Sighting none(long atMs) {
        return new Sighting(atMs, 0, 0);
    }

    /**
     * Whether this process has started after an earlier sighting. The clocks of both machines have to agree on that, so
     * a step of one clock is not taken for a restart.
     */
    boolean startedAfter(Sighting earlier) {
        return uptimeMs < earlier.uptimeMs || (uptimeMs < atMs - earlier.atMs && uptimeMs < nodeMs - earlier.nodeMs);
    }
}
