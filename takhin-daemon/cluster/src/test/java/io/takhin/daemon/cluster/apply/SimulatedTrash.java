package io.takhin.daemon.cluster.apply;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.storage.ManualTime;
import io.takhin.daemon.storage.log.Trash;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Passes what a simulated disk removes to a real {@link Trash}, as files with one line for each batch. */
public final class SimulatedTrash {

    private static final long DELAY_MS = 30_000;

    private final Path logs;
    private final ManualTime time = new ManualTime();
    private Trash trash;

    public SimulatedTrash(Path logs) {
        this.logs = assertDoesNotThrow(() -> Files.createDirectories(logs));
        this.trash = new Trash(logs, time);
    }

    /** A new process begins. */
    void open() {
        trash = new Trash(logs, time);
        assertDoesNotThrow(trash::open);
    }

    Trash real() {
        return trash;
    }

    void removed(PartitionId id, List<SimulatedFile.Batch> batches) {
        if (!batches.isEmpty()) {
            assertDoesNotThrow(() -> trash.takeLog(id, write(id, batches).getParent(), DELAY_MS));
        }
    }

    void truncated(PartitionId id, List<SimulatedFile.Batch> batches) {
        assertDoesNotThrow(() -> {
            var segment = write(id, batches);
            trash.truncating(id, segment, 0);
            Files.delete(segment);
        });
    }

    private Path write(PartitionId id, List<SimulatedFile.Batch> batches) throws IOException {
        return Files.write(
                Files.createDirectories(logs.resolve("topic-" + id.partition())).resolve("0.log"),
                batches.stream().map(SimulatedTrash::line).toList());
    }

    /** Identifies a batch within its partition. */
    public static String line(SimulatedFile.Batch batch) {
        return batch.base() + "#" + Arrays.hashCode(batch.bytes());
    }

    /** The batches of a partition. */
    public Stream<String> lines(PartitionId id) {
        return trash.copies().getOrDefault(id, List.of()).stream()
                .flatMap(entry -> assertDoesNotThrow(() -> Files.readAllLines(entry.resolve("0.log"))).stream());
    }

    /** Advances its clock, and deletes what is due. */
    public void pass(Duration duration) {
        time.advanceMs(duration.toMillis());
        trash.deleteDue();
    }
}
