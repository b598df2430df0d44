package io.takhin.daemon.direct;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.replica.DataGroupImage;
import io.takhin.daemon.retry.Retry;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;

/**
 * Keeps the {@link ProducerSnapshot} recent enough for recovery. After a failure the previous snapshot stays valid, and
 * the caller continues: deleting records is how a full disk is freed. Thread-safe.
 */
final class SnapshotWriter {

    private final Retry retry = new Retry("write the snapshot of the producers");
    private final DirectPorts ports;
    private final Supplier<List<DataGroupImage>> images;

    /** The images in the newest snapshot. */
    private volatile List<DataGroupImage> saved = List.of();

    SnapshotWriter(DirectPorts ports, Supplier<List<DataGroupImage>> images) {
        this.ports = ports;
        this.images = images;
    }

    /** Writes a snapshot if anything has changed. */
    synchronized void write() {
        var current = images.get();
        if (!current.equals(saved)) {
            try {
                ports.producers().write(current, ports.logs());
                saved = current;
                retry.succeeded();
            } catch (IOException e) {
                retry.failed(e);
            }
        }
    }

    /**
     * Writes a snapshot unless the newest one includes a partition's batches before an offset. Callers must call this
     * before they delete those batches. Otherwise recovery could not replay the batches, and their retries would be
     * appended again.
     */
    void include(PartitionId partition, long beforeOffset) {
        if (saved.stream()
                .noneMatch(image ->
                        image.has(partition) && image.partition(partition).endOffset() >= beforeOffset)) {
            write();
        }
    }
}
