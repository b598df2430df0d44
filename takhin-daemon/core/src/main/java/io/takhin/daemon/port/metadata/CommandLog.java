package io.takhin.daemon.port.metadata;

import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.metadata.MetadataImage;
import java.io.IOException;
import java.util.List;

/**
 * The durable log of metadata commands on a standalone node. Used by one thread. After a failed write, only reopening
 * shows what is on disk, so callers must not use the log any further.
 */
public interface CommandLog extends AutoCloseable {

    /** The index of the last command, 0 for none. */
    long lastIndex();

    /**
     * Appends accepted commands. All are on disk on return; after an exception none may be acknowledged. Returns the
     * index of the last one.
     */
    long append(List<MetadataCommand> commands) throws IOException;

    /** The newest snapshot: an image and its index. Index 0 and the empty image if there is none. */
    Snapshot snapshot();

    /** Passes the commands after {@code index}, which must not precede the snapshot, to a visitor in order. */
    void replay(long index, Visitor visitor) throws IOException;

    /** Makes an image durable, so that the commands up to its index can be deleted. */
    void snapshot(long index, MetadataImage image) throws IOException;

    @Override
    void close() throws IOException;

    /**
     * A durable image.
     *
     * @param index the last command in it
     */
    record Snapshot(long index, MetadataImage image) {}

    /** Receives replayed commands. */
    @FunctionalInterface
    interface Visitor {
        void command(long index, MetadataCommand command) throws IOException;
    }
}
