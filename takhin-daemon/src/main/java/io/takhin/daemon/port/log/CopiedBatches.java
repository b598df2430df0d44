package io.takhin.daemon.port.log;

import io.takhin.common.record.Expirations;
import java.nio.ByteBuffer;

/**
 * Batches of another replica.
 *
 * @param bytes complete batches, from position to limit
 * @param expirations those of that replica when they were read
 */
public record CopiedBatches(ByteBuffer bytes, Expirations expirations) {}
