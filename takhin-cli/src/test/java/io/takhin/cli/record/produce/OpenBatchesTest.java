package io.takhin.cli.record.produce;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.fake.FakeTopics;
import io.takhin.cli.record.batch.Codec;
import io.takhin.cli.record.data.MutableRecord;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class OpenBatchesTest {

    private static final int PARTITIONS = 100;
    private static final int RECORD_BYTES = 500_000;

    @Test
    void holdsNoMemoryForFinishedBatches() throws InterruptedException {
        // Given
        var client = new FakeTopics().topic("t", PARTITIONS).client();
        var delivery = new DeliverySettings(true, Codec.NONE, Duration.ofSeconds(10));
        var finished = new AtomicInteger();
        try (var writer = new TopicWriter(client, "t", delivery, new Tally())) {
            var batches = new OpenBatches(writer, "t", delivery, _ -> finished.incrementAndGet());
            var record = new MutableRecord();
            record.value().set(new byte[RECORD_BYTES]);
            long before = usedBytes();

            // When
            for (int i = 0; i < PARTITIONS; i++) {
                record.partition(i);
                batches.append(record, 0);
                batches.finishAll();
            }

            // Then
            long held = usedBytes() - before;
            assertTrue(held < PARTITIONS * RECORD_BYTES / 4, held + " bytes are held");
            assertEquals(0, batches.bytes());
            assertEquals(PARTITIONS, finished.get());
        }
    }

    private static long usedBytes() {
        var memory = ManagementFactory.getMemoryMXBean();
        memory.gc();
        return memory.getHeapMemoryUsage().getUsed();
    }
}
