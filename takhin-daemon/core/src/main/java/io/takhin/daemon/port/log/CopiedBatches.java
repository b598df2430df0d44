package io.takhin.daemon.port.log;

import io.takhin.common.record.Expirations;
import java.nio.ByteBuffer;

/**
 * Batches of another replica.
 *
 * @param bytes complete batches, from position to limit
 * @param expirations the tombstones and transaction markers that the other replica no longer had when the batches were
 *     read
 */
public record CopiedBatches(ByteBuffer bytes, Expirations expirations) {}
