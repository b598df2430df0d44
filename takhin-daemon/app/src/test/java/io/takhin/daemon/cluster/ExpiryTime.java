package io.takhin.daemon.cluster;

/** Shows the simulation by which time a node lets records expire. */
public final class ExpiryTime {

    private ExpiryTime() {}

    /** In ms since the epoch. */
    public static long of(RaftBackend node) {
        return node.member.clocks().agreedMs();
    }
}
