package io.takhin.daemon.app.settings;

import io.takhin.common.config.RaftConfig;
import io.takhin.daemon.cluster.RaftOptions;

/** The number of data groups with which a new cluster starts. Splits may add more later. */
public final class DataGroups {

    /**
     * The minimum number of cores for several data groups. With fewer cores, their overhead exceeds the benefit of a
     * second leader.
     */
    private static final int CORES_MANY = 4;

    /** The expected size of a cluster that starts with one voter. */
    private static final int NODES = 3;

    private DataGroups() {}

    /**
     * The configured number; by default one group with few cores, otherwise one per possible leader.
     *
     * @param initialVoters the number of initial voters
     * @param cores the number of available cores
     */
    public static int of(RaftConfig raft, int initialVoters, int cores) {
        if (raft.dataGroups() > 0) {
            return raft.dataGroups();
        }
        int leaders = initialVoters == 1 ? NODES : initialVoters;
        return cores < CORES_MANY ? 1 : Math.clamp(leaders, 1, RaftOptions.DATA_GROUPS_MAX);
    }
}
