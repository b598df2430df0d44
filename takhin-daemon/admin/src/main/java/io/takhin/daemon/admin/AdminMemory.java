package io.takhin.daemon.admin;

import io.takhin.common.net.BytePool;

/**
 * Memory pools for requests to the admin listener.
 *
 * @param requests JSON requests and large replies until the reply is sent
 * @param produce batches of produce streams, from their first byte until they are acknowledged
 * @param consume large batches of consume streams and searches, and the records that searches decompress
 * @param largeBatches large frames of produce streams, instead of {@code produce}
 */
public record AdminMemory(BytePool requests, BytePool produce, BytePool consume, BytePool largeBatches) {}
