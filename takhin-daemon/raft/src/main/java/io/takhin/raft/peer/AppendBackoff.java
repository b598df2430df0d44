package io.takhin.raft.peer;

import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.retry.RetryPolicy;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.leader.FollowerInfo;

/** Backoff of an appender after consecutive failures. Used only by the sending thread. */
final class AppendBackoff {

    private final RetryPolicy policy;
    private long notBeforeNanos = System.nanoTime();

    AppendBackoff(RaftProperties properties) {
        this.policy = RetryPolicy.parse(
                RaftServerConfigKeys.Log.Appender.retryPolicy(properties),
                RaftServerConfigKeys.Log.Appender.RETRY_POLICY_KEY);
    }

    /** Counts a consecutive failure; a reply of the follower resets the count. */
    void failed(FollowerInfo follower) {
        int count = follower.getErrorState().updateErrorCount(true);
        var rest = policy.handleAttemptFailure(() -> count).getSleepTime();
        notBeforeNanos = System.nanoTime() + rest.toLong(TimeUnit.NANOSECONDS);
    }

    /** Remaining backoff; 0 or less when it has ended. */
    long remainingNanos() {
        return notBeforeNanos - System.nanoTime();
    }
}
