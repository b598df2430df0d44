package io.takhin.daemon.core;

import io.takhin.common.error.UnsupportedLevelException;
import io.takhin.common.json.RecordLevel;
import io.takhin.common.json.Since;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The feature level is what the nodes of a cluster agree on: the commands, components and formats in the Raft logs, and
 * the rules for applying them. Releases that support a common range of levels can run together. Nothing newer than the
 * cluster's level is written until the level is raised.
 *
 * <p>Whatever the previous release can't read or would decide differently belongs to the next level, and is used only
 * from that level on. New records, components and enum constants name their level in {@link Since}, from which
 * {@link #refusal} derives what a command needs.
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

    /** The level that a command, or a part of an entry, needs. */
    public static int of(Object command) {
        return Math.max(OLDEST, RecordLevel.of(command));
    }

    /**
     * Why a command, or a part of an entry, is not valid in a log at a level. Leaders ask this before they propose an
     * entry, because a node of an earlier release would stop at it.
     */
    public static Optional<String> refusal(int level, Object command) {
        int needed = of(command);
        return needed <= Math.max(level, OLDEST)
                ? Optional.empty()
                : Optional.of("this needs feature level " + needed + ", but the cluster is at " + level
                        + ": raise it with takhin cluster upgrade");
    }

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
