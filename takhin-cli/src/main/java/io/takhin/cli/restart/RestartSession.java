package io.takhin.cli.restart;

import io.takhin.cli.command.Invocation;
import io.takhin.cli.output.Text;
import io.takhin.cli.user.RestartFile;
import io.takhin.common.error.AdminError;
import io.takhin.common.error.Applied;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.Collectors;

/** One run of {@code cluster restart}: begins or continues the journal, and reports how the restart has ended. */
final class RestartSession {

    private final Invocation invocation;
    private final RestartPlanner planner;
    private final AdminCluster cluster;
    private final LocalSurroundings surroundings;
    private final long beganMs;

    RestartSession(Invocation invocation, RestartRequest request, AdminCluster cluster) {
        this.invocation = invocation;
        this.planner = new RestartPlanner(request);
        this.cluster = cluster;
        this.surroundings = new LocalSurroundings(
                invocation, RestartFile.of(invocation.globals().target().directories(), cluster.clusterId()));
        this.beganMs = surroundings.elapsedMs();
    }

    void dryRun() throws IOException, InterruptedException {
        var seen = cluster.observe();
        var journal = begin(seen);
        var next = planner.next(journal);
        if (next.isPresent()) {
            seen = new Clearance(planner, cluster, surroundings, lease(journal), seen).check(next.get(), journal);
            seen.outage().ifPresent(invocation::warn);
        }
        var request = planner.request();
        var command = journal.undoing() ? request.undo().orElseThrow() : request.run();
        invocation.print(RestartResult.VIEW, RestartResult.planned(journal, seen, command));
    }

    void run() throws IOException, InterruptedException {
        try (var _ = surroundings.file().lock()) {
            var seen = cluster.observe();
            var journal = begin(seen);
            var shell = new LocalShell(invocation.console().env());
            var restart = new RollingRestart(planner, cluster, shell, surroundings, lease(journal), seen, journal);
            Optional<AdminError> stop = Optional.empty();
            try {
                restart.run();
            } catch (TakhinException e) {
                stop = Optional.of(e.error());
            } catch (InterruptedException e) {
                invocation.closeWith("run the same command again to continue");
                throw e;
            }
            finish(restart.journal(), stop);
        }
    }

    private Journal begin(Observation seen) {
        var holder = UUID.randomUUID().toString().substring(0, 8);
        var journal = planner.begin(surroundings.stored(), seen, holder, surroundings.nowMs());
        if (journal.hasChanges()) {
            var changed = journal.nodes().stream()
                    .filter(node -> node.stage().isChanged())
                    .toList();
            invocation.warn("continuing an earlier run, which has changed " + Text.count(changed.size(), "node") + " ("
                    + changed.stream().map(Journal.Node::id).collect(Collectors.joining(", "))
                    + "); --from-start begins again");
        }
        return journal;
    }

    private Lease lease(Journal journal) {
        return new Lease(cluster, invocation.console().clock(), journal.holder());
    }

    /**
     * Prints the result, and throws unless all nodes have been restarted.
     *
     * @param stop what has kept the restart or the undo from continuing
     */
    private void finish(Journal journal, Optional<AdminError> stop) throws IOException {
        boolean failed = !journal.failure().isEmpty();
        if (!failed && stop.isPresent() && !journal.hasChanges()) {
            throw new TakhinException(stop.get());
        }
        boolean complete = !failed && stop.isEmpty();
        if (complete || !journal.hasChanges()) {
            surroundings.file().delete();
        }
        var failure = complete ? null : message(journal, stop);
        var shown = journal;
        if (failed) {
            for (var node : RestartPlanner.outOfTurn(journal, surroundings.elapsedMs() - beganMs, this::uptimeMs)) {
                shown = shown.with(node.in(Journal.Stage.RESTARTED));
                failure += "; node " + node.id() + " has restarted out of turn, and stays as it is";
            }
        }
        var result = RestartResult.of(shown, observe(), failure);
        invocation.print(RestartResult.VIEW, result);
        if (failure != null) {
            throw new TakhinException(new AdminError(
                    shown.hasChanges() ? ErrorCode.PARTIAL : ErrorCode.CONDITION_FALSE,
                    failure,
                    false,
                    shown.hasChanges() ? Applied.YES : Applied.NO,
                    shown.equals(journal) ? hint(journal, result) : "check that the command restarts the right node"));
        }
    }

    private OptionalLong uptimeMs(String id) {
        try {
            return OptionalLong.of(cluster.process(id).uptimeMs());
        } catch (TakhinException _) {
            return OptionalLong.empty();
        }
    }

    private static String message(Journal journal, Optional<AdminError> stop) {
        if (!journal.undoing()) {
            return stop.map(AdminError::message).orElse(journal.failure());
        }
        return journal.failure()
                + stop.map(error -> "; the undo has stopped: " + error.message())
                        .orElse("; all changed nodes were taken back");
    }

    private String hint(Journal journal, RestartResult result) {
        if (journal.hasChanges()) {
            return "remove the cause, and run the same command again to continue"
                    + (journal.undoing() ? " the undo" : "");
        }
        if (result.changed()) {
            return "see the log of the failed node";
        }
        return planner.request().version().isEmpty()
                ? "check the command; to skip nodes that are already upgraded, add --to VERSION"
                : "check the command";
    }

    private Optional<Observation> observe() {
        try {
            return Optional.of(cluster.observe());
        } catch (TakhinException _) {
            return Optional.empty();
        }
    }
}
