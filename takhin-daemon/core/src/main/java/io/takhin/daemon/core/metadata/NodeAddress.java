package io.takhin.daemon.core.metadata;

/**
 * A node and its address for peers.
 *
 * @param raft its permanent Raft address, host:port
 */
public record NodeAddress(int id, String raft) {}
