package io.takhin.daemon.cluster.group;

import io.takhin.common.json.RecordJson;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.replica.CommandReply;
import io.takhin.daemon.port.NodeTime;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Retries a command whenever its reply is lost, until there is a reply or the deadline passes.
 *
 * @param attempt sends the command once
 */
record CommandAttempts(
        Supplier<CompletableFuture<Outcome<byte[]>>> attempt,
        long deadlineNanos,
        RaftGroupClient.RefusedAgain refusedAgain,
        NodeTime time) {

    /** Makes the first attempt. {@code tooLate} is the outcome at the deadline if no reply was lost. */
    CompletableFuture<Outcome<CommandReply>> first(Outcome<CommandReply> tooLate) {
        return next(tooLate, false);
    }

    private CompletableFuture<Outcome<CommandReply>> next(Outcome<CommandReply> tooLate, boolean again) {
        return attempt.get().thenCompose(outcome -> switch (outcome) {
            case Outcome.Done<byte[]>(var bytes) -> {
                var reply = RecordJson.read(bytes, CommandReply.class, RecordJson.Unknown.IGNORE);
                yield again && reply.refusal() != null
                        ? refusedAgain.outcome(reply, reply.refusal())
                        : CompletableFuture.completedFuture(reply.outcome());
            }
            case Outcome.Rejected<byte[]>(var rejection) ->
                CompletableFuture.completedFuture(
                        RaftGroupClient.isForLater(rejection)
                                ? tooLate
                                : again ? unknown(rejection) : new Outcome.Rejected<>(rejection));
            case Outcome.Unknown<byte[]>(var message) -> {
                var lost = new Outcome.Unknown<CommandReply>(message);
                yield RaftGroupClient.later(time, () -> next(lost, true), deadlineNanos, lost);
            }
        });
    }

    /** The outcome of a command that was refused after an answer was lost: the first attempt may have succeeded. */
    static Outcome<CommandReply> unknown(Rejection rejection) {
        return new Outcome.Unknown<>("the answer was lost, and a second attempt was refused: " + rejection.message());
    }
}
