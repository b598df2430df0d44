package io.takhin.daemon.storage.repair;

import io.takhin.common.record.Expirations;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/** Provides some of the batches of a partition. The offsets of the calls must not decrease. Not thread-safe. */
interface BatchSource extends Closeable {

    /** The first batch that it has and that ends after an offset, from index 0 to the limit. */
    Optional<ByteBuffer> after(long offset) throws IOException;

    /** Those of the log that the last batch is from. */
    Expirations expirations();

    @Override
    default void close() throws IOException {
        // Not every source has files.
    }
}
