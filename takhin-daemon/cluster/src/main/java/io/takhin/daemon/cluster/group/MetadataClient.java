package io.takhin.daemon.cluster.group;

import io.takhin.common.error.AdminError;
import io.takhin.common.error.Applied;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.cluster.apply.MetadataGroup;
import io.takhin.daemon.cluster.apply.Signals;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.metadata.ClusterControl;
import io.takhin.daemon.core.metadata.MemberMarks;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.replica.CommandReply;
import io.takhin.daemon.port.NodeTime;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the metadata and proposes commands about the cluster itself, such as membership changes and placements. Blocks
 * the caller.
 */
public final class MetadataClient {

    private static final Logger LOG = LoggerFactory.getLogger(MetadataClient.class);
    private static final Duration PROPOSE_TIMEOUT = Duration.ofSeconds(5);

    private final RaftGroupMember<MetadataGroup> group;
    private final Set<Runnable> cancellations = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    /** A client of the metadata group. */
    public MetadataClient(RaftGroupMember<MetadataGroup> group) {
        this.group = group;
    }

    /** Waits until this replica has applied everything that was committed before the call; throws if that fails. */
    public void refresh(Duration timeout) {
        var outcome = await(group.client().barrier(timeout), timeout, Applied.NO);
        if (!(outcome instanceof Outcome.Done<Boolean>)) {
            throw TakhinException.of(ErrorCode.NO_LEADER, "the metadata group has no reachable leader")
                    .withHint("see the cluster's state with: takhin health");
        }
    }

    /** The node's monotonic clock and its timeouts. */
    public NodeTime time() {
        return group.time();
    }

    /** The requested state of the cluster itself. */
    public ClusterControl control() {
        return image().control();
    }

    /** The ids of all voters. */
    public List<Integer> voters() {
        return group.configuration().nodes();
    }

    /** The metadata that this node has applied. */
    public MetadataImage image() {
        return group.machine().newest().image();
    }

    /** Proposes a command and waits for the decision; throws if it is refused. */
    public void command(MetadataCommand command, Duration timeout) {
        switch (send(command, timeout)) {
            case Outcome.Done<CommandReply> done -> LOG.atDebug().log("Decided");
            case Outcome.Rejected<CommandReply>(var rejection) -> throw new TakhinException(error(rejection));
            case Outcome.Unknown<CommandReply>(var message) ->
                throw TakhinException.timedOut(
                        message, Applied.UNKNOWN, "check whether the change was made before you retry");
        }
    }

    /**
     * Proposes a command that is conditional on the state against which it was checked. Returns false if another
     * request changed that state first; this replica has then applied the newer state.
     */
    public boolean commandIfCurrent(MetadataCommand command, MemberMarks checked, Signals signals, long deadline) {
        try {
            command(command, time().until(deadline));
            return true;
        } catch (TakhinException e) {
            if (e.error().code() != ErrorCode.CONFLICT
                    || !signals.awaitUntil(() -> !MemberMarks.of(control()).equals(checked), deadline)) {
                throw e;
            }
            return false;
        }
    }

    private static AdminError error(Rejection rejection) {
        return rejection.reason() == Rejection.Reason.CHANGE_IN_PROGRESS
                ? AdminError.of(ErrorCode.CONFLICT, rejection.message())
                        .withHint("see its progress with: takhin node list")
                : rejection.reason() == Rejection.Reason.INVALID_REQUEST
                        ? AdminError.of(ErrorCode.USAGE, rejection.message())
                        : AdminError.of(ErrorCode.NO_LEADER, rejection.message())
                                .withHint("see the cluster's state with: takhin health");
    }

    /** Proposes a command; a failure is only logged, since the caller will try again. */
    public void propose(MetadataCommand command) {
        try {
            send(command, PROPOSE_TIMEOUT);
        } catch (TakhinException e) {
            LOG.atDebug().addKeyValue("command", command).setCause(e).log("A command has not been decided yet");
        }
    }

    /** Proposes a command and waits until this replica has applied it. */
    private Outcome<CommandReply> send(MetadataCommand command, Duration timeout) {
        long deadline = time().nanoTime() + timeout.toNanos();
        var outcome = await(group.client().command(MetadataGroup.toBytes(command), timeout), timeout, Applied.UNKNOWN);
        if (outcome instanceof Outcome.Done<CommandReply>(var reply)) {
            var left = time().until(deadline);
            await(group.states().appliedIndex().reached(reply.index()), left, Applied.YES);
        }
        return outcome;
    }

    /**
     * Fails all current and future waits because the node is stopping: without the other nodes there may never be an
     * answer.
     */
    public void close() {
        closed = true;
        cancellations.forEach(Runnable::run);
    }

    private <T> T await(CompletableFuture<T> future, Duration timeout, Applied applied) {
        Runnable cancel = () -> future.cancel(false);
        cancellations.add(cancel);
        try {
            if (closed) {
                cancel.run();
            }
            return group.time().get(future, timeout);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw late("interrupted", applied, e);
        } catch (ExecutionException e) {
            throw new TakhinException(
                    new AdminError(
                            ErrorCode.INTERNAL, String.valueOf(e.getCause()), false, applied, "see the daemon's log"),
                    e);
        } catch (CancellationException e) {
            throw late("the node is stopping", applied, e);
        } catch (TimeoutException e) {
            throw late("timed out waiting for a decision", applied, e);
        } finally {
            cancellations.remove(cancel);
        }
    }

    private static TakhinException late(String message, Applied applied, Exception cause) {
        return new TakhinException(
                new AdminError(
                        ErrorCode.DEADLINE, message, true, applied, "see the cluster's state with: takhin health"),
                cause);
    }
}
