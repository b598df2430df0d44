package io.takhin.daemon.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.takhin.common.error.UnsupportedLevelException;
import io.takhin.common.json.Since;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.security.SecurityChange;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class FeatureLevelTest {

    private static final MetadataCommand DELETE_USER =
            new MetadataCommand.ChangeSecurity(new SecurityChange.DeleteUser("alice"), "c2VjcmV0");

    @Test
    void aLogWithoutALevelAcceptsTheCommandsOfTheOldestOne() {
        assertEquals(Optional.empty(), FeatureLevel.refusal(FeatureLevel.UNSET, DELETE_USER));
    }

    enum Kind {
        OLD,
        @Since(3)
        NEW
    }

    @Since(4)
    record Added() {}

    record Command(
            @Since(2) @Nullable String reason,
            Map<String, List<Kind>> kinds,
            @Nullable Added added) {}

    @Test
    void aCommandNeedsTheHighestLevelOfWhatItContains() {
        var old = Map.of("a", List.of(Kind.OLD));

        assertEquals(1, FeatureLevel.of(new Command(null, old, null)));
        assertEquals(2, FeatureLevel.of(new Command("set", old, null)));
        assertEquals(3, FeatureLevel.of(new Command("set", Map.of("a", List.of(Kind.OLD, Kind.NEW)), null)));
        assertEquals(4, FeatureLevel.of(new Command(null, old, new Added())));
    }

    @Test
    void refusesACommandOnlyBelowItsLevel() {
        assertEquals(
                Optional.of(
                        "this needs feature level 3, but the cluster is at 2: raise it with takhin cluster upgrade"),
                FeatureLevel.refusal(2, Kind.NEW));
        assertEquals(Optional.empty(), FeatureLevel.refusal(3, Kind.NEW));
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
