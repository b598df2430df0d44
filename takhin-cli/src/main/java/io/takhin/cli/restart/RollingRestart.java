package io.takhin.cli.restart;

import io.takhin.cli.output.Text;
import io.takhin.cli.restart.Journal.Node;
import io.takhin.cli.restart.Journal.Stage;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;

/** Takes the steps of a {@link RestartPlanner}, one node at a time. Used once, by one thread. */
final class RollingRestart {

    /** Ctrl-C reaches the command and this program at once. The end of the command must not count as its failure. */
    private static final Duration SIGNAL_DELAY = Duration.ofSeconds(1);

    private final RestartPlanner planner;
    private final RestartRequest request;
    private final Cluster cluster;
    private final Shell shell;
    private final Surroundings surroundings;
    private final Lease lease;
    private final Clearance clearance;
    private Journal journal;

    /**
     * Prepares a run.
     *
     * @param first the report from which the journal was begun
     */
    RollingRestart(
            RestartPlanner planner,
            Cluster cluster,
            Shell shell,
            Surroundings surroundings,
            Lease lease,
            Observation first,
            Journal journal) {
        this.planner = planner;
        this.request = planner.request();
        this.cluster = cluster;
        this.shell = shell;
        this.surroundings = surroundings;
        this.lease = lease;
        this.clearance = new Clearance(planner, cluster, surroundings, lease, first);
        this.journal = journal;
    }

    Journal journal() {
        return journal;
    }

    /**
     * Restarts the nodes, and takes them back after a failure if that was asked for. The {@link #journal} then has the
     * failure, if there was one.
     *
     * @throws TakhinException if no node has failed but the restart can't continue, or if a node can't be taken back
     */
    void run() throws IOException, InterruptedException {
        try {
            // A run that is refused before its first command must leave the journal of an earlier one as it is.
            if (!surroundings.hasJournal()) {
                save(journal);
            }
            awaitEarlierCommand();
            if (!journal.undoing()) {
                restartAll();
            }
            if (journal.undoing()) {
                undoAll();
            }
        } finally {
            var child = journal.child();
            if (child == null || !shell.isRunning(child)) {
                lease.release();
            }
        }
    }

    private void awaitEarlierCommand() throws InterruptedException {
        var child = journal.child();
        var waiting = new Waiting(surroundings, lease::renew);
        while (child != null && shell.isRunning(child)) {
            var state = "the command of an earlier run is still at work, as process " + child.pid();
            if (waiting.hasLasted(request.timeout())) {
                throw TakhinException.of(ErrorCode.CONFLICT, state).withHint("wait for its end, or stop it");
            }
            waiting.pause(state);
        }
        journal = journal.withChild(null);
    }

    private void restartAll() throws IOException, InterruptedException {
        try {
            for (var next = planner.next(journal); next.isPresent(); next = planner.next(journal)) {
                var failure = restart(next.get(), request.run());
                if (failure.isPresent()) {
                    fail(failure.get());
                    return;
                }
            }
            var changed = planner.changedSince(journal, clearance.awaitRestarted(journal));
            if (changed.isPresent()) {
                throw TakhinException.of(ErrorCode.CONDITION_FALSE, changed.get());
            }
        } catch (TakhinException e) {
            if (e.error().code() != ErrorCode.REFUSED || !failRelapsed()) {
                throw e;
            }
        }
    }

    /** Treats a node that has failed after its return like one that has not returned. False if there is none. */
    private boolean failRelapsed() {
        Observation seen;
        try {
            seen = cluster.observe();
        } catch (TakhinException _) {
            return false;
        }
        var node =
                planner.relapsed(journal, seen).filter(_ -> journal.inFlight().isEmpty());
        node.ifPresent(relapsed -> {
            journal = journal.with(relapsed.in(Stage.RUNNING));
            fail("node " + relapsed.id() + " has failed after its restart: "
                    + seen.trouble(relapsed.id()).orElseThrow());
        });
        return node.isPresent();
    }

    private void fail(String reason) {
        save(journal.withFailure(reason, request.undo().isPresent() && journal.hasChanges()));
    }

    private void undoAll() throws IOException, InterruptedException {
        surroundings.note(journal.failure() + "; taking the changed nodes back");
        for (var next = planner.next(journal); next.isPresent(); next = planner.next(journal)) {
            var failure = restart(next.get(), request.undo().orElseThrow());
            if (failure.isPresent()) {
                throw TakhinException.of(ErrorCode.CONDITION_FALSE, failure.get());
            }
        }
    }

    /** Takes one node through its command and its return. Returns why it has failed; empty if it has returned. */
    private Optional<String> restart(Node due, NodeCommand command) throws IOException, InterruptedException {
        boolean undo = journal.undoing();
        var returning = undo ? Stage.UNDO_RETURNING : Stage.RETURNING;
        var node = due;
        if (node.stage() != returning) {
            node = node.started(undo, clearance.await(node, journal));
            var failure = execute(node, command.of(node));
            if (failure.isPresent()) {
                return failure;
            }
            node = node.in(returning);
            save(journal.with(node).withChild(null));
        }
        var failed = node.in(undo ? Stage.UNDO_RUNNING : Stage.RUNNING);
        return switch (new NodeReturn(planner, cluster, surroundings, lease, node).await()) {
            case NodeReturn.Returned(var version) -> {
                save(journal.with(node.returned(version)));
                surroundings.note(
                        "node " + node.id() + ": runs version " + version + ", is in sync and serves clients");
                yield Optional.empty();
            }
            case NodeReturn.NotRestarted _ -> {
                // Undoing a command that had nothing to do could take back an earlier, successful upgrade.
                save(journal.with(undo ? failed : node.in(Stage.PENDING)));
                yield Optional.of("the command has succeeded, but has not restarted node " + node.id());
            }
            case NodeReturn.Failed(var reason) -> {
                save(journal.with(failed));
                yield Optional.of(reason);
            }
        };
    }

    /** Runs a command to its end. Returns why it has failed; empty if it has succeeded. */
    private Optional<String> execute(Node node, String command) throws IOException, InterruptedException {
        // Throws after a signal, which the calls to the cluster have only reported as their failure.
        surroundings.pause(Duration.ZERO);
        var job = shell.prepare(command);
        save(journal.with(node).withChild(job.child()));
        surroundings.note("node " + node.id() + ": running " + command);
        job.begin();
        var waiting = new Waiting(surroundings, lease::renew);
        var status = OptionalInt.empty();
        while (status.isEmpty() && !waiting.hasLasted(request.timeout())) {
            lease.renew();
            status = job.await(Waiting.INTERVAL);
        }
        var subject = "the command for node " + node.id();
        if (status.isEmpty()) {
            job.stop();
            return Optional.of(subject + " timed out after " + Text.duration(request.timeout()));
        }
        if (status.getAsInt() != 0) {
            surroundings.pause(SIGNAL_DELAY);
            return Optional.of(subject + " has exited with status " + status.getAsInt());
        }
        return Optional.empty();
    }

    private void save(Journal next) {
        var stamped = next.savedAt(surroundings.nowMs());
        surroundings.save(stamped);
        journal = stamped;
    }
}
