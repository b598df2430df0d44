package io.takhin.daemon.port;

import io.takhin.common.admin.cluster.Problem;
import io.takhin.daemon.core.Outcome;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * One check of the client probe, in which a node does what its clients do and observes the result.
 *
 * @param name its name in the metrics, such as {@code write}
 * @param problem the health problem that is reported when the check fails
 * @param blocked how it is reported if it does not return
 */
public record ProbeCheck(String name, Problem problem, Action action, Blocked blocked) {

    /**
     * A check that runs for too long is reported as failed, although it has not returned. It is then blocked somewhere
     * where no timeout applies, such as in a system call.
     *
     * @param problem the health problem that is reported
     */
    public record Blocked(Duration after, Problem problem) {}

    /** How long a check waits for one step. */
    public static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** The work of a check. It is always run by the same thread, and may block it. */
    @FunctionalInterface
    public interface Action {
        /** Returns normally if the check has passed. */
        void run() throws ProbeException, InterruptedException;
    }

    /** A check that may take several steps. */
    public ProbeCheck(String name, Problem problem, Action action) {
        this(name, problem, action, new Blocked(Duration.ofSeconds(40), problem));
    }

    /** A check that fails with {@link Problem#PROBE_FAILED}. */
    public ProbeCheck(String name, Action action) {
        this(name, Problem.PROBE_FAILED, action);
    }

    /**
     * Creates a check that fails while {@code problem} returns a message. The failure is reported only if it persists.
     */
    public static ProbeCheck of(String name, Supplier<Optional<String>> problem) {
        return new ProbeCheck(name, () -> {
            var found = problem.get();
            if (found.isPresent()) {
                throw ProbeException.suspected(found.get());
            }
        });
    }

    /**
     * Waits up to {@link #TIMEOUT} for the result of a step.
     *
     * @param step names the step in the message, such as "a read of orders-3"
     * @throws ProbeException if the step fails or times out
     */
    public static <T> T await(String step, CompletableFuture<T> result) throws ProbeException, InterruptedException {
        try {
            return result.get(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw ProbeException.suspected(step + " timed out after " + TIMEOUT.toSeconds() + "s", e);
        } catch (ExecutionException e) {
            throw ProbeException.suspected(step + " failed: " + e.getCause(), e);
        }
    }

    /** As {@link #await}, for a request to the backend; a rejection and an unknown outcome are failures too. */
    public static <T> T done(String step, CompletableFuture<Outcome<T>> result)
            throws ProbeException, InterruptedException {
        return switch (await(step, result)) {
            case Outcome.Done<T>(var value) -> value;
            case Outcome.Rejected<T>(var rejection) ->
                throw ProbeException.suspected(step + " was refused: " + rejection.message());
            case Outcome.Unknown<T>(var message) -> throw ProbeException.suspected(step + " got no reply: " + message);
        };
    }
}
