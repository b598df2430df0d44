package io.takhin.daemon.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.error.UnsupportedLevelException;
import io.takhin.daemon.core.metadata.CommandLevels;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.security.SecurityChange;
import org.junit.jupiter.api.Test;

class FeatureLevelTest {

    private static final MetadataCommand DELETE_USER =
            new MetadataCommand.ChangeSecurity(new SecurityChange.DeleteUser("alice"), "c2VjcmV0");

    @Test
    void aLogWithoutALevelAcceptsTheCommandsOfTheOldestOne() {
        assertTrue(CommandLevels.allows(FeatureLevel.UNSET, DELETE_USER));
    }

    @Test
    void refusesANewerLevelAndNamesItsRelease() {
        // When
        var refused = assertThrows(UnsupportedLevelException.class, () -> FeatureLevel.supported(99, "9.0.0"));

        // Then
        assertEquals(
                "the cluster is at feature level 99 of release 9.0.0, but this release supports only levels up to "
                        + FeatureLevel.NEWEST,
                refused.getMessage());
    }
}
