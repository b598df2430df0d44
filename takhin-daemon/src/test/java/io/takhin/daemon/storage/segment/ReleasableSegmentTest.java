package io.takhin.daemon.storage.segment;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.ProducerStateManager;
import org.apache.kafka.storage.internals.log.ProducerStateManagerConfig;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kafka has two ways to read producers from a segment. Neither may collect those without transactions. */
class ReleasableSegmentTest {

    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);
    private static final LogConfig CONFIG = new LogConfig(Map.of());
    private static final long ABORTED = 1;
    private static final long OPEN = 2;
    private static final long IDEMPOTENT = 3;
    private static final short EPOCH = 0;

    @AutoClose
    private final ReleasableSegments segments = new ReleasableSegments(PARTITION, () -> CONFIG, Time.SYSTEM);

    private ProducerStateManager producers;

    @BeforeEach
    void write(@TempDir Path logs) throws IOException {
        File directory =
                Files.createDirectory(logs.resolve(PARTITION.toString())).toFile();
        producers = new ProducerStateManager(
                PARTITION, directory, 1000, new ProducerStateManagerConfig(1000, false), Time.SYSTEM);
        segments.add(LogSegment.open(directory, 0, CONFIG, Time.SYSTEM, 0, false));
        var segment = segments.activeSegment();
        var record = new SimpleRecord(new byte[1]);
        var abort = new EndTransactionMarker(ControlRecordType.ABORT, 0);
        segment.append(0, MemoryRecords.withTransactionalRecords(0, Compression.NONE, ABORTED, EPOCH, 0, -1, record));
        segment.append(1, MemoryRecords.withTransactionalRecords(1, Compression.NONE, OPEN, EPOCH, 0, -1, record));
        segment.append(2, MemoryRecords.withEndTransactionMarker(2, 0, -1, ABORTED, EPOCH, abort));
        segment.append(3, MemoryRecords.withIdempotentRecords(3, Compression.NONE, IDEMPOTENT, EPOCH, 0, -1, record));
    }

    @Test
    void recoversOnlyTransactionalProducers() throws IOException {
        // When
        segments.activeSegment().recover(producers, null);

        // Then
        assertTransactionsOnly();
        assertEquals(
                1,
                segments.activeSegment().txnIndex().allAbortedTxns().getFirst().lastStableOffset());
    }

    @Test
    void rebuildsOnlyTransactionalProducers() throws IOException {
        // When
        UnifiedLog.rebuildProducerState(producers, segments, 0, 4, Time.SYSTEM, false, "");

        // Then
        assertTransactionsOnly();
    }

    private void assertTransactionsOnly() throws IOException {
        assertEquals(Set.of(ABORTED, OPEN), producers.activeProducers().keySet());
        assertEquals(OptionalLong.of(1), producers.firstUndecidedOffset());
        assertEquals(4, producers.mapEndOffset());
        assertEquals(4, segments.activeSegment().readNextOffset());
    }
}
