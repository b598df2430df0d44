package io.takhin.daemon.port;

/**
 * A block of producer ids for one owner (KIP-98).
 *
 * @param count the number of ids, 1 or more
 */
public record ProducerIdBlock(long first, int count) {}
