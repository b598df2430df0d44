package io.takhin.daemon.port.metadata;

import io.takhin.daemon.core.metadata.MetadataEvent;
import io.takhin.daemon.core.metadata.MetadataImage;
import java.util.List;

/**
 * Materialised metadata: the result of the commands. It is disposable, because the command log is authoritative. One
 * thread writes; any thread may read the image.
 */
public interface MetadataStore extends AutoCloseable {

    /** The newest image; empty in a store that was not closed cleanly and must be rebuilt. */
    MetadataImage image();

    /** The index of the last command whose events are included, 0 for none. */
    long appliedIndex();

    /** Applies the events of one command and publishes the new image. */
    void apply(long index, List<MetadataEvent> events);

    /** Replaces the content by an image, such as that of a snapshot. */
    void reset(long index, MetadataImage image);

    /**
     * Marks the image as equal to a snapshot at an index, which is at least that of the last command. Any change
     * removes the mark.
     *
     * @param checksum the checksum of the snapshot
     */
    void matchSnapshot(long index, long checksum);

    /** Whether the image is marked as equal to this snapshot and the store was closed cleanly. */
    boolean matches(long index, long checksum);

    /** Closes the store cleanly; otherwise it will be empty when it is opened again. */
    @Override
    void close();
}
