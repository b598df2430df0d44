package io.takhin.daemon.core.replica;

import io.takhin.common.error.UnsupportedLevelException;
import io.takhin.common.json.RecordJson;
import io.takhin.daemon.core.FeatureLevel;
import org.jspecify.annotations.Nullable;

/**
 * The feature level in the body of a snapshot. Every level has this JSON member, so that a release can recognise a
 * snapshot that it does not support before it parses the rest.
 *
 * @param featureLevel the level that the body needs, null for the first one
 */
public record LevelMark(@Nullable Integer featureLevel) {

    /** The JSON form of a level. */
    public static @Nullable Integer of(int level) {
        return level == FeatureLevel.UNSET ? null : level;
    }

    /** The level for a JSON form. */
    public static int of(@Nullable Integer written) {
        return written == null ? FeatureLevel.UNSET : written;
    }

    /**
     * Checks that this release supports the level of a snapshot's body.
     *
     * @throws UnsupportedLevelException if it does not
     */
    public static void check(byte[] body) {
        FeatureLevel.supported(
                of(RecordJson.read(body, LevelMark.class, RecordJson.Unknown.IGNORE).featureLevel), null);
    }
}
