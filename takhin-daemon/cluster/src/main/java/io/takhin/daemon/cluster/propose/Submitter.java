package io.takhin.daemon.cluster.propose;

import io.takhin.daemon.core.Outcome;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/** Appends an entry to a group's log and returns the result of applying it. */
@FunctionalInterface
public interface Submitter {

    /**
     * Submits an entry. Rejected only if it is certainly not in the log; unknown if the answer was lost. Entries
     * submitted sequentially by one thread keep their order. Completes within a timeout.
     */
    CompletableFuture<Outcome<byte[]>> submit(ByteBuffer entry);
}
