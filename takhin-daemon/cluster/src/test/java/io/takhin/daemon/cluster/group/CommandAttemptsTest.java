package io.takhin.daemon.cluster.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.takhin.common.json.RecordJson;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.Rejection.Reason;
import io.takhin.daemon.core.replica.CommandReply;
import io.takhin.daemon.port.NodeTime;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class CommandAttemptsTest {

    private static final Rejection REFUSAL = new Rejection(Reason.UNKNOWN_USER, "there is no user ann");
    private static final Outcome<byte[]> LOST = new Outcome.Unknown<>("leadership changed before the answer");
    private static final Outcome<byte[]> REFUSED = answer(new CommandReply(REFUSAL, null, 0, 7));

    private static Outcome<byte[]> answer(CommandReply reply) {
        return Outcome.done(RecordJson.toBytes(reply));
    }

    /** Runs a command whose attempts have these outcomes. */
    private static Outcome<CommandReply> run(RaftGroupClient.RefusedAgain refusedAgain, List<Outcome<byte[]>> outcomes)
            throws Exception {
        var left = new ArrayDeque<>(outcomes);
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        return new CommandAttempts(
                        () -> CompletableFuture.completedFuture(left.remove()), deadline, refusedAgain, NodeTime.SYSTEM)
                .first(Outcome.reject(Reason.NOT_READY, "no leader"))
                .get(20, TimeUnit.SECONDS);
    }

    @Test
    void aRefusalIsCertainOnlyIfNoAnswerWasLost() throws Exception {
        // When
        var first = run(RaftGroupClient.UNKNOWN, List.of(REFUSED));
        var second = run(RaftGroupClient.UNKNOWN, List.of(LOST, REFUSED));

        // Then
        assertEquals(new Outcome.Rejected<>(REFUSAL), first);
        assertInstanceOf(Outcome.Unknown.class, second);
    }

    @Test
    void aCallerCanRecogniseTheResultOfAnEarlierAttempt() throws Exception {
        // Given
        RaftGroupClient.RefusedAgain own = (reply, _) ->
                CompletableFuture.completedFuture(Outcome.done(new CommandReply(null, null, 1, reply.index())));

        // When
        var outcome = run(own, List.of(LOST, REFUSED));

        // Then
        assertEquals(Outcome.done(new CommandReply(null, null, 1, 7)), outcome);
    }
}
