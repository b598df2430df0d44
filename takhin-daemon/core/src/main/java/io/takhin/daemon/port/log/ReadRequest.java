package io.takhin.daemon.port.log;

/**
 * A read request.
 *
 * @param offset the first offset to read; the first returned batch may start before it
 * @param bytesMax maximum number of bytes, 1 or more
 * @param atLeastOneBatch whether to return a first batch larger than {@code bytesMax}, so that the reader can always
 *     make progress (KIP-74)
 * @param holdsExpirations whether it is part of a copy, see {@link ReplicaLog#holdExpirations}
 */
public record ReadRequest(
        long offset, int bytesMax, boolean atLeastOneBatch, Isolation isolation, boolean holdsExpirations) {

    /** A read that does not affect compaction. */
    public ReadRequest(long offset, int bytesMax, boolean atLeastOneBatch, Isolation isolation) {
        this(offset, bytesMax, atLeastOneBatch, isolation, false);
    }
}
