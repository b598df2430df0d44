package io.takhin.common.backup.write;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.admin.topic.TopicDefinition;
import io.takhin.common.backup.BackupMetadata;
import io.takhin.common.backup.BackupStore;
import io.takhin.common.backup.FullCopy;
import io.takhin.common.backup.Gap;
import io.takhin.common.backup.ManifestKey;
import io.takhin.common.backup.RestorePoint;
import io.takhin.common.backup.StoredPartition;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.common.security.Authorization;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GapLogTest {

    private static final TopicId ORDERS = new TopicId(1, 2);

    @ParameterizedTest
    @CsvSource({"20, 200, true", "20, 100, false", "0, 200, false"})
    void recordsANewRecoveryOfAPartitionWithStoredRecords(long stored, int recoveryEpoch, boolean gap)
            throws IOException {
        // Given
        var last = new RestorePoint(
                new ManifestKey(
                        new FullCopy("c", "00000001-0000000a", FullCopy.PLAIN), "00000001-0000000a", 1, 1, 5, true),
                new RestorePoint.Facts(5, 3, 0, "", List.of(), null, List.of()),
                metadata(100),
                Map.of(new PartitionId(ORDERS, 0), new StoredPartition(0, stored, null, List.of())),
                List.of());
        var log = new GapLog();
        log.recorded(last);

        // When: the log is longer than before
        var extent = new Cut.Extent(ORDERS, 0, 0, 30, 30, 1, 1, false);
        var cut = new Cut("c", metadata(recoveryEpoch), 3, 0, List.of(extent), List.of());
        var gaps = log.until(cut, 9, log.discarded(cut, new WithoutEpochs(cut)));

        // Then
        assertEquals(gap ? List.of(new Gap("orders", 5, 9, 0, Gap.Cause.ROLLED_BACK)) : List.of(), gaps);
    }

    private static BackupMetadata metadata(int recoveryEpoch) {
        var topic = new TopicDefinition(
                "orders", ORDERS.toString(), 1, 1, 0, Map.of(), null, List.of(List.of(recoveryEpoch)));
        return new BackupMetadata(
                List.of(topic),
                List.of(),
                Authorization.ENFORCE,
                false,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                null,
                null,
                List.of());
    }

    /** Like the source of {@code backup create}, it does not know where a recovery has continued a log. */
    private record WithoutEpochs(Cut cut) implements ClusterSource {
        @Override
        public Upload.Result upload(BackupStore store, Upload upload) {
            return Upload.Result.unreadable("no logs");
        }

        @Override
        public Set<PartitionId> replacedSince(Cut earlier) {
            return Set.of();
        }
    }
}
