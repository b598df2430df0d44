package io.takhin.raft.loss;

import io.takhin.raft.LogPosition;
import java.io.IOException;
import java.util.Optional;

/** Whether a running replica has all entries that it has acknowledged, and agrees with its leader. Thread-safe. */
public interface LogIntegrity {

    /** Why the log is suspect; empty if the replica has all committed entries that it has acknowledged. */
    Optional<SuspectedLoss> suspectedLoss();

    /** What other replicas need for {@link VotingRule#review}. */
    LogReport report();

    /** Applies the verdict {@link VotingRule.Complete}; durable on return. */
    void bound(LogPosition complete) throws IOException;

    /**
     * Records what is committed, and clears the suspect state once the log has caught up. Must be called periodically;
     * blocks.
     */
    void update() throws IOException;

    /**
     * A committed entry of this replica that the leader's log contradicts. The replica then keeps its files as they
     * are, and accepts nothing more.
     */
    Optional<LogPosition> contradicted();
}
