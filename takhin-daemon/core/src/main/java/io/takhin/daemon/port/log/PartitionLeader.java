package io.takhin.daemon.port.log;

/**
 * Whether this node leads a partition.
 *
 * @param here true once it leads and has everything that was acknowledged before
 */
public record PartitionLeader(boolean here, int epoch) {}
