package io.takhin.daemon.mirror;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.admin.mirror.MirrorSettings;
import io.takhin.common.admin.mirror.MirrorSource;
import io.takhin.common.admin.mirror.MirrorStatus;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.Mirror;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MirrorViewsTest {
    @ParameterizedTest
    @CsvSource({
        "0, 0, false, CURRENT",
        "0, 61000, false, CATCHING_UP",
        "61000, 0, false, UNKNOWN",
        "0, 0, true, FAILING"
    })
    void isCurrentOnlyWhileOffsetsFollow(long ageMs, long heldMs, boolean skipping, MirrorStatus.State expected) {
        // Given
        var mirror = new Mirror(
                "old",
                new MirrorSource(List.of("old:9092"), null, null),
                "id",
                new MirrorSettings(".*", ".*", 0, false, false, false),
                false,
                List.of(),
                List.of(),
                null);
        var report = new MirrorRequest.NodeReport(
                List.of(), new MetadataSync.Report(ageMs, heldMs, 0, null, List.of(), skipping, List.of()));

        // When, Then
        assertEquals(
                expected,
                MirrorViews.of(mirror, MetadataImage.EMPTY, List.of(report)).state());
    }
}
