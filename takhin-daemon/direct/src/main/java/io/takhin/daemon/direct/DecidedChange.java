package io.takhin.daemon.direct;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.metadata.MetadataEvent;
import io.takhin.daemon.core.metadata.MetadataImage;
import java.util.List;
import java.util.Optional;

/**
 * A change after its decision: what to log and apply, and the answer. The answer must wait until all commands on which
 * the decision depends are durable.
 *
 * @param logged the command to log; empty if it was rejected, is a dry run or changes nothing
 * @param after the resulting image
 */
record DecidedChange<T>(
        PendingChange<T> pending,
        Optional<MetadataCommand> logged,
        List<MetadataEvent> events,
        MetadataImage after,
        Outcome<T> answer) {

    void answerNow() {
        pending.answer.complete(answer);
    }

    void answerUnknown(String message) {
        pending.answer.complete(new Outcome.Unknown<>(message));
    }

    void answerFault(Throwable fault) {
        pending.answer.completeExceptionally(fault);
    }
}
