package io.takhin.daemon.metadata;

import io.takhin.daemon.core.metadata.MetadataEvent;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.port.metadata.MetadataStore;
import java.util.List;

/** Keeps the metadata only on the heap. Each start rebuilds it from the snapshot and the commands. */
public final class HeapMetadataStore implements MetadataStore {

    private volatile MetadataImage image = MetadataImage.EMPTY;
    private volatile long appliedIndex;

    @Override
    public MetadataImage image() {
        return image;
    }

    @Override
    public long appliedIndex() {
        return appliedIndex;
    }

    @Override
    public void apply(long index, List<MetadataEvent> events) {
        image = image.with(events);
        appliedIndex = index;
    }

    @Override
    public void reset(long index, MetadataImage newImage) {
        image = newImage;
        appliedIndex = index;
    }

    @Override
    public void matchSnapshot(long index, long checksum) {
        // Nothing outlives the process.
    }

    @Override
    public boolean matches(long index, long checksum) {
        return false;
    }

    @Override
    public void close() {
        // Nothing is persisted.
    }
}
