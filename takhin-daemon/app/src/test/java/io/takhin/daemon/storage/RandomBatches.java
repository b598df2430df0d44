package io.takhin.daemon.storage;

import java.util.Arrays;
import java.util.Random;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** Generates the batches of a partition: few keys, tombstones, overlapping transactions and timestamps out of order. */
final class RandomBatches {
    private final Random random;
    private final boolean hasElections;
    private final boolean hasGaps;
    private final int valueBytesMax;
    private final int transactionalPercent;
    private final int keys;
    private int epoch;

    /** A standalone node has neither gaps nor leader epochs. */
    RandomBatches(Random random, boolean standalone, int segmentBytes) {
        this.random = random;
        this.hasElections = !standalone;
        this.hasGaps = !standalone && random.nextInt(8) == 0;
        this.valueBytesMax = random.nextInt(3) == 0 ? 8 : Math.min(segmentBytes / 10, 6000);
        this.transactionalPercent = 30 * random.nextInt(4);
        this.keys = random.nextInt(2, 40);
    }

    /** Whether the offsets of the batches may leave gaps. */
    boolean hasGaps() {
        return hasGaps;
    }

    ModelBatch next(long endOffset, long nowMs) {
        epoch += hasElections && random.nextInt(8) == 0 ? random.nextInt(1, 3) : 0;
        long offset = endOffset + (hasGaps && random.nextInt(6) == 0 ? random.nextInt(5) : 0);
        long producerId = random.nextInt(3);
        MemoryRecords batch;
        if (random.nextInt(100) >= transactionalPercent) {
            var compression = random.nextInt(50) == 0 ? Compression.gzip().build() : Compression.NONE;
            batch = MemoryRecords.withRecords(offset, compression, epoch, records(nowMs));
        } else if (random.nextBoolean()) {
            batch = MemoryRecords.withTransactionalRecords(
                    offset, Compression.NONE, producerId, (short) 0, 0, epoch, records(nowMs));
        } else {
            var type = random.nextBoolean() ? ControlRecordType.COMMIT : ControlRecordType.ABORT;
            batch = MemoryRecords.withEndTransactionMarker(
                    offset, nowMs, epoch, producerId, (short) 0, new EndTransactionMarker(type, 0));
        }
        return ModelBatch.parse(batch.buffer()).getFirst();
    }

    private SimpleRecord[] records(long nowMs) {
        var records = new SimpleRecord[random.nextInt(1, 4)];
        for (int n = 0; n < records.length; n++) {
            var value = new byte[valueBytesMax <= 8 ? valueBytesMax : random.nextInt(valueBytesMax)];
            Arrays.fill(value, (byte) random.nextInt());
            records[n] = new SimpleRecord(
                    nowMs + random.nextInt(-3000, 3000),
                    new byte[] {(byte) random.nextInt(keys)},
                    random.nextInt(8) == 0 ? null : value);
        }
        return records;
    }
}
