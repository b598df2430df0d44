package io.takhin.daemon.core.replica;

import io.takhin.common.error.UnsupportedLevelException;
import io.takhin.common.json.RecordJson;
import io.takhin.daemon.core.FeatureLevel;
import org.jspecify.annotations.Nullable;

/**
 * The feature level in the body of a snapshot. Every level has this JSON member, so that a release can recognise a
 * snapshot that it does not support before it parses the rest.
 *
 * @param featureLevel the level that the body needs
 * @param release a release that supports the level; absent at level 1, which all support
 */
public record LevelMark(int featureLevel, @Nullable String release) {

    /**
     * Checks that this release supports the level of a snapshot's body.
     *
     * @throws UnsupportedLevelException if it does not
     */
    public static void check(byte[] body) {
        var mark = RecordJson.read(body, LevelMark.class, RecordJson.Unknown.IGNORE);
        FeatureLevel.supported(mark.featureLevel, mark.release);
    }
}
