package io.takhin.daemon.storage.validate;

import io.takhin.daemon.PathBenchmark;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.replica.AppendOrigin;
import io.takhin.daemon.memory.MemoryBudget;
import io.takhin.daemon.port.log.ReplicaLog.Validated;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;

/** The cost of a leader's validation of a batch, and of the checksum alone. */
public class ValidationBenchmark extends PathBenchmark {

    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);

    /** Kafka's name of the compression type. */
    @Param({"none", "lz4", "zstd"})
    public String codec;

    /** Number of records in the batch. Each has 1 KiB, half of it letters. */
    @Param("64")
    public int records;

    private final AppendValidator validator = new AppendValidator(64 << 20, MemoryBudget.ofProcess(false), Time.SYSTEM);
    private final LogConfig config = new LogConfig(Map.of());
    private ByteBuffer batch;

    /** Creates the batch. */
    @Setup
    public void fill() {
        var random = new Random(7);
        long now = System.currentTimeMillis();
        batch = MemoryRecords.withRecords(
                        Compression.of(CompressionType.forName(codec)).build(),
                        IntStream.range(0, records)
                                .mapToObj(_ -> new SimpleRecord(now, value(random)))
                                .toArray(SimpleRecord[]::new))
                .buffer();
    }

    private static byte[] value(Random random) {
        var value = new byte[1024];
        random.nextBytes(value);
        for (int i = 0; i < value.length / 2; i++) {
            value[i] = (byte) ('a' + i % 26);
        }
        return value;
    }

    /** The complete validation. */
    @Benchmark
    public Outcome<Validated> validated() {
        return validator.validate(PARTITION, config, batch.duplicate(), AppendOrigin.CLIENT);
    }

    /** Only the checksum. */
    @Benchmark
    public long checksummed() {
        var checksum = new CRC32C();
        checksum.update(batch.duplicate());
        return checksum.getValue();
    }
}
