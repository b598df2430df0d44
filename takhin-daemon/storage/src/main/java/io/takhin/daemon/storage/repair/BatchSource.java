package io.takhin.daemon.storage.repair;

import io.takhin.common.record.Expirations;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/** Provides some of the batches of a partition. The offsets of the calls must not decrease. Not thread-safe. */
interface BatchSource extends Closeable {

    /** The first available batch that ends after an offset, in a buffer from index 0 to the limit. */
    Optional<ByteBuffer> after(long offset) throws IOException;

    /** The expirations of the log that the last batch came from. */
    Expirations expirations();

    @Override
    default void close() throws IOException {
        // Not every source has files.
    }
}
