package io.takhin.daemon.kafka.coordinator;

import java.util.concurrent.Executors;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.coordinator.common.runtime.CoordinatorLoader;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecordSerde;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRuntime;
import org.apache.kafka.coordinator.common.runtime.CoordinatorShard;

/** The settings that the runtimes of the transaction coordinator and of the share coordinator have in common. */
public final class CoordinatorRuntimes {

    private CoordinatorRuntimes() {}

    /** A builder of a runtime whose threads' names begin with {@code threads}. */
    public static <S extends CoordinatorShard<CoordinatorRecord>>
            CoordinatorRuntime.Builder<S, CoordinatorRecord> builder(
                    String threads,
                    StateLogs logs,
                    CoordinatorLoader<CoordinatorRecord> loader,
                    CoordinatorRecordSerde serde) {
        return new CoordinatorRuntime.Builder<S, CoordinatorRecord>()
                .withTime(Time.SYSTEM)
                .withPartitionWriter(logs)
                .withLoader(loader)
                .withSerializer(serde)
                .withCompression(Compression.NONE)
                // For background tasks of the runtime. These shards have none.
                .withExecutorService(Executors.newSingleThreadExecutor(Thread.ofPlatform()
                        .daemon()
                        .name(threads + "background")
                        .factory()))
                .withCachedBufferMaxBytesSupplier(BatchBufferSize::cachedBytesMax);
    }
}
