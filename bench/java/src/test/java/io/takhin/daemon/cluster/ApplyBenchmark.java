package io.takhin.daemon.cluster;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.PathBenchmark;
import io.takhin.daemon.cluster.apply.DataGroup;
import io.takhin.daemon.cluster.apply.Replicas;
import io.takhin.daemon.cluster.apply.Signals;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.AppendEntry;
import io.takhin.daemon.core.replica.AppendOrigin;
import io.takhin.daemon.core.replica.DataCommand;
import io.takhin.daemon.port.RecordedFaults;
import io.takhin.daemon.port.Records;
import io.takhin.daemon.storage.DiskLogStore;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import io.takhin.daemon.storage.config.StorageOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.utils.Utils;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.TearDown;

/** Applying a committed entry in a replica: parsing it, checking the producers, and writing to the partition's log. */
public class ApplyBenchmark extends PathBenchmark {

    private static final TopicState TOPIC =
            new TopicState(new TopicId(1, 2), "orders", List.of(0), 3, new TreeMap<>(), 5, null);
    private static final PartitionId PARTITION = TOPIC.partition(0);

    /** The size of a record's value, in bytes. */
    @Param({"100", "1024"})
    public int recordBytes;

    /** The number of records in the entry's batch. */
    @Param({"1", "64"})
    public int records;

    private Path directory;
    private DiskLogStore store;
    private DataGroup group;
    private AppendEntry entry;
    private long index;

    /** Each iteration starts with an empty log, so that the disk does not fill up. */
    @Setup(Level.Iteration)
    public void open() throws IOException {
        directory = Files.createTempDirectory("takhin-apply");
        store = new DiskLogStore(StorageOptions.in(directory), new KafkaTopicConfigRules(Map.of()));
        var replicas = new Replicas(store, "bench", 1, () -> 0, _ -> true);
        replicas.open((_, _) -> {});
        group = new DataGroup(0, replicas, new Signals(), new RecordedFaults());
        index = 0;
        apply(DataGroup.toBytes(new DataCommand.PlaceTopic(TOPIC, 7)));
        var values = Collections.nCopies(records, "v".repeat(recordBytes)).toArray(String[]::new);
        entry = new AppendEntry(
                1000, List.of(new AppendEntry.Item(PARTITION, AppendOrigin.CLIENT, Records.batch(values))));
    }

    @TearDown(Level.Iteration)
    public void close() throws IOException {
        store.close();
        Utils.delete(directory.toFile());
    }

    /** Includes creating the entry's bytes, because received ones are used only once. */
    @Benchmark
    public byte[] applied() throws IOException {
        return apply(entry.toBytes());
    }

    private byte[] apply(ByteBuffer bytes) throws IOException {
        return group.apply(3, ++index, bytes.duplicate());
    }
}
