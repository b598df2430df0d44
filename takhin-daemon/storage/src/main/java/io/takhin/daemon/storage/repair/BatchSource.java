package io.takhin.daemon.storage.repair;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/** Provides some of the batches of a partition. The offsets of the calls must not decrease. Not thread-safe. */
@FunctionalInterface
interface BatchSource {

    /** A source without batches. */
    BatchSource NONE = _ -> Optional.empty();

    /** The first available batch that ends after an offset, in a buffer from index 0 to the limit. */
    Optional<ByteBuffer> after(long offset) throws IOException;
}
