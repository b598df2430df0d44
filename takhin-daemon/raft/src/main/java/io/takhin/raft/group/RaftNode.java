package io.takhin.raft.group;

import io.takhin.raft.RaftMember;
import io.takhin.raft.apply.RaftGroupStateMachine;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.UUID;

/** The Raft server of this node and its replicas of Raft groups; {@link RatisNode} implements it. Thread-safe. */
public interface RaftNode extends AutoCloseable {

    /** The Raft groups whose logs were opened. */
    Set<UUID> opened();

    /**
     * Starts the server.
     *
     * @throws IOException if a file can't be read; the message names it
     */
    void start() throws IOException;

    /** Starts elections without a timeout in the Raft groups where no other node has a vote. */
    void electOnlyVoters() throws IOException;

    /**
     * Opens one more replica, whose log exists, and makes it participate. Blocks.
     *
     * @throws IOException if its files can't be read, or it is open already
     */
    void add(RaftGroupStateMachine group) throws IOException;

    /** Closes a replica and moves its log to {@link RaftNodeOptions#removedLogs}. Blocks. */
    void remove(UUID group) throws IOException;

    /**
     * Makes the leader of a group, which may have no replica on this node, transfer leadership to another voter.
     * Blocks.
     *
     * @throws IOException if it refuses, or the other voter does not become leader in time
     */
    void transferLeadership(UUID group, RaftMember leader, int to, Duration timeout) throws IOException;

    /** The replica that applies its entries to this state machine, which the node was opened with or has added. */
    RaftReplica replica(RaftGroupStateMachine group);

    int nodeId();

    @Override
    void close() throws IOException;
}
