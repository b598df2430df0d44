package io.takhin.daemon.port.log;

/**
 * A read request.
 *
 * @param offset the first offset to read; the first returned batch may start before it
 * @param bytesMax maximum number of bytes, 1 or more
 * @param atLeastOneBatch whether to return a first batch larger than {@code bytesMax}, so that the reader can always
 *     make progress (KIP-74)
 */
public record ReadRequest(long offset, int bytesMax, boolean atLeastOneBatch, Isolation isolation) {}
