package io.takhin.daemon.core;

import io.takhin.common.error.UnsupportedLevelException;
import org.jspecify.annotations.Nullable;

/**
 * The feature level is what the nodes of a cluster agree on: the commands, components and formats in the Raft logs, and
 * the rules for applying them. Releases that support a common range of levels can run together. Nothing newer than the
 * cluster's level is written until the level is raised.
 *
 * <p>There is one level until the first release. After it, whatever the previous release can't read or would decide
 * differently gets a constant here with the next level, and is used only from that level on.
 */
public final class FeatureLevel {

    /**
     * The level of a Raft group whose log has not set one yet: it is still being formatted. The rules of
     * {@link #OLDEST} apply.
     */
    public static final int UNSET = 0;

    /** The oldest level that this release supports. */
    public static final int OLDEST = 1;

    /** The newest level that this release supports. */
    public static final int NEWEST = 1;

    private FeatureLevel() {}

    /**
     * Returns a level that this release supports.
     *
     * @param release a release that supports it, null if unknown
     * @throws UnsupportedLevelException if this release does not
     */
    public static int supported(int level, @Nullable String release) {
        if (level > NEWEST) {
            throw new UnsupportedLevelException(
                    "the cluster is at feature level " + level + (release == null ? "" : " of release " + release)
                            + ", but this release supports only levels up to " + NEWEST);
        }
        return level;
    }
}
