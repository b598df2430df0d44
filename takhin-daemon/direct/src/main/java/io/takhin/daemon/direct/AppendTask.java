package io.takhin.daemon.direct;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.replica.Appended;
import io.takhin.daemon.core.replica.DataCommand;
import io.takhin.daemon.port.log.AppendRequest;
import java.util.concurrent.CompletableFuture;

/** A task of an {@link AppendWorker}. Tasks run in the order of submission. */
sealed interface AppendTask {

    /** Appends batches. {@code bytes} are reserved in the memory pool until the request is answered. */
    record Append(
            DirectPartition partition, AppendRequest request, int bytes, CompletableFuture<Outcome<Appended>> answer)
            implements AppendTask {}

    /** Advances the start offset. */
    record Trim(DirectPartition partition, long beforeOffset, boolean dryRun, CompletableFuture<Outcome<Long>> answer)
            implements AppendTask {}

    /** Applies a command of {@link DataMaintenance}. */
    record Command(DataCommand command, CompletableFuture<Void> applied) implements AppendTask {}

    /** Completes once all earlier tasks are done. */
    record Barrier(CompletableFuture<Void> reached) implements AppendTask {}

    /** Stops the worker. */
    record Stop() implements AppendTask {}

    /** Rejects a task that will not run. */
    default void refuse(Rejection rejection) {
        switch (this) {
            case Append append -> append.answer().complete(new Outcome.Rejected<>(rejection));
            case Trim trim -> trim.answer().complete(new Outcome.Rejected<>(rejection));
            case Command command -> command.applied().complete(null);
            case Barrier barrier -> barrier.reached().complete(null);
            case Stop() -> {
                // No caller waits for the result.
            }
        }
    }

    /** Fails a task because its worker stopped after an internal error. Has no effect on completed tasks. */
    default void fail(Throwable fault) {
        switch (this) {
            case Append append -> append.answer().completeExceptionally(fault);
            case Trim trim -> trim.answer().completeExceptionally(fault);
            case Command command -> command.applied().completeExceptionally(fault);
            case Barrier barrier -> barrier.reached().completeExceptionally(fault);
            case Stop() -> {
                // No caller waits for the result.
            }
        }
    }
}
