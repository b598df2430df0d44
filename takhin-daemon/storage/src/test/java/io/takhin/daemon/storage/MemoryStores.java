package io.takhin.daemon.storage;

import io.takhin.daemon.memory.MemoryBudget;
import io.takhin.daemon.port.log.PartitionTable;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import io.takhin.daemon.storage.config.StorageOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import org.apache.kafka.common.utils.Time;

/** Real stores without threads, for the simulations of other packages. */
public final class MemoryStores {

    private MemoryStores() {}

    /** A store that keeps at most {@code openMax} logs open, and runs no background task by itself. */
    public static DiskLogStore create(Path logs, Time time, int openMax) {
        var discarding = new ScheduledThreadPoolExecutor(0, new ThreadPoolExecutor.DiscardPolicy());
        discarding.shutdown();
        var never = Duration.ofDays(1);
        var options = new StorageOptions(logs, 1, never, never, 4000, 1 << 20, 0, null, MemoryBudget.ofProcess(false));
        return new DiskLogStore(
                options, new KafkaTopicConfigRules(Map.of()), PartitionTable.onHeap(), _ -> openMax, time, discarding);
    }

    /** Deletes what is due in the trash. */
    public static void freeSpace(DiskLogStore store) {
        store.maintenance().freeSpace();
    }

    /** Runs the slower background tasks, except for compaction. */
    public static void maintain(DiskLogStore store) {
        store.maintenance().checkpoint();
        store.maintenance().inspectSome();
        store.maintenance().restIdle();
    }
}
