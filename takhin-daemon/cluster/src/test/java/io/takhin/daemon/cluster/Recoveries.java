package io.takhin.daemon.cluster;

import io.takhin.common.admin.cluster.ClusterRecover;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.time.Duration;
import java.util.function.Function;

/** What {@code takhin recover} does with the admin RPC, for an operator who accepts every plan. */
public final class Recoveries {

    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private Recoveries() {}

    /** Repeats the request until the node has a plan or nothing to recover. */
    public static ClusterRecover.Reply plan(Function<ClusterRecover.Request, ClusterRecover.Reply> node) {
        return settled(node, new ClusterRecover.Request(true, null));
    }

    /** Recovers the Raft groups, and returns the first plan. */
    public static ClusterRecover.Plan run(Function<ClusterRecover.Request, ClusterRecover.Reply> node) {
        var first = plan(node);
        for (var reply = first; reply.state() != ClusterRecover.State.RECOVERED; ) {
            reply = settled(node, new ClusterRecover.Request(false, reply.plan()));
        }
        return first.plan();
    }

    private static ClusterRecover.Reply settled(
            Function<ClusterRecover.Request, ClusterRecover.Reply> node, ClusterRecover.Request request) {
        var state = "";
        for (long start = System.nanoTime(); System.nanoTime() - start < TIMEOUT.toNanos(); RaftFixture.pause()) {
            try {
                var reply = node.apply(request);
                if (reply.state() != ClusterRecover.State.RUNNING) {
                    return reply;
                }
                state = reply.step();
            } catch (TakhinException e) {
                if (e.error().code() == ErrorCode.REFUSED) {
                    throw e;
                }
                state = e.error().message();
            }
        }
        throw new AssertionError("the recovery does not end: " + state);
    }
}
