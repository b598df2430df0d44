package io.takhin.cli.restart;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/** Waits until a node may get its command: this run has the lease, and the cluster can spare the node. */
final class Clearance {

    private final RestartPlanner planner;
    private final Cluster cluster;
    private final Surroundings surroundings;
    private final Lease lease;
    private boolean outageConfirmed;

    /** The latest report of the cluster, which may be old. */
    private Observation latest;

    Clearance(RestartPlanner planner, Cluster cluster, Surroundings surroundings, Lease lease, Observation first) {
        this.planner = planner;
        this.cluster = cluster;
        this.surroundings = surroundings;
        this.lease = lease;
        this.latest = first;
    }

    /**
     * Moves leadership away from a node, and returns its process at a moment at which the cluster can spare it.
     *
     * @throws TakhinException with REFUSED if the cluster can't spare it in time, or with CONFLICT
     */
    Sighting await(Journal.Node node, Journal journal) throws InterruptedException {
        var waiting = new Waiting(surroundings, lease::renew);
        boolean moved = !planner.request().transfers();
        while (true) {
            var process = sight(node);
            var obstacle = obstacle(node, journal.undoing());
            if (obstacle.isEmpty()
                    && process.isEmpty()
                    && latest.trouble(node.id()).isEmpty()
                    && !isCutOff(node)) {
                obstacle = Optional.of("node " + node.id() + " does not answer");
            }
            if (obstacle.isPresent()) {
                pause(waiting, journal, "the cluster can't spare node " + node.id(), obstacle.get());
            } else if (!outageConfirmed && latest.outage().isPresent()) {
                surroundings.confirmOutage(latest.outage().get());
                outageConfirmed = true;
            } else if (!moved && process.isPresent()) {
                moveLeadership(node, journal);
                moved = true;
            } else {
                return process.orElseGet(() -> Sighting.none(surroundings.nowMs()));
            }
        }
    }

    /**
     * Waits like {@link #await}, without any change. Returns the report in which the cluster can spare the node.
     *
     * @throws TakhinException like {@link #await}
     */
    Observation check(Journal.Node node, Journal journal) throws InterruptedException {
        var _ = lease.requireFree();
        return awaitNone(
                new Waiting(surroundings, () -> {}),
                journal,
                "the cluster can't spare node " + node.id(),
                seen -> planner.obstacle(node, seen));
    }

    /**
     * Waits until all nodes that were restarted are well.
     *
     * @throws TakhinException with REFUSED if they are not in time
     */
    Observation awaitRestarted(Journal journal) throws InterruptedException {
        return awaitNone(
                new Waiting(surroundings, lease::renew),
                journal,
                "not all restarted nodes are well",
                seen -> planner.relapsed(journal, seen).flatMap(node -> seen.trouble(node.id())));
    }

    private Observation awaitNone(
            Waiting waiting, Journal journal, String refusal, Function<Observation, Optional<String>> obstacles)
            throws InterruptedException {
        while (true) {
            Optional<String> obstacle;
            try {
                latest = cluster.observe();
                obstacle = obstacles.apply(latest);
            } catch (TakhinException e) {
                obstacle = Optional.of(e.error().message());
            }
            if (obstacle.isEmpty()) {
                return latest;
            }
            pause(waiting, journal, refusal, obstacle.get());
        }
    }

    private void pause(Waiting waiting, Journal journal, String refusal, String obstacle) throws InterruptedException {
        Duration limit = journal.hasChanges()
                ? planner.request().timeout()
                : planner.request().grace();
        if (waiting.hasLasted(limit)) {
            throw TakhinException.of(ErrorCode.REFUSED, refusal + ": " + obstacle)
                    .withHint(hint());
        }
        waiting.pause(obstacle);
    }

    private String hint() {
        return latest.members().nodes().stream()
                .filter(node -> !node.alive())
                .findFirst()
                .map(node -> "start node " + node.id() + ", or run the command for it alone with --node " + node.id())
                .orElse("see: takhin health");
    }

    /** Looks at the cluster last, so that its report is as new as possible when the command begins. */
    private Optional<String> obstacle(Journal.Node node, boolean undoing) {
        var withoutLease = acquire();
        try {
            latest = cluster.observe();
        } catch (TakhinException e) {
            return isCutOff(node) ? Optional.empty() : Optional.of(e.error().message());
        }
        if (undoing) {
            planner.irreversible(node, latest).ifPresent(reason -> {
                throw TakhinException.of(ErrorCode.REFUSED, "node " + node.id() + " can't be taken back: " + reason);
            });
        }
        // The cluster may have no quorum, which the lease needs, until the node is back.
        return planner.isLost(node, latest)
                ? Optional.empty()
                : planner.obstacle(node, latest).or(() -> withoutLease);
    }

    /** Returns why the lease is not held, unless waiting is pointless. */
    private Optional<String> acquire() {
        try {
            lease.acquire();
            return Optional.empty();
        } catch (TakhinException e) {
            if (e.error().code() == ErrorCode.CONFLICT || e.error().code() == ErrorCode.UNAUTHORIZED) {
                throw e;
            }
            return Optional.of(e.error().message());
        }
    }

    /** Whether a node has failed that was this run's only connection to the cluster. */
    private boolean isCutOff(Journal.Node node) {
        if (!node.stage().isInFlight() || !latest.reporter().equals(node.id())) {
            return false;
        }
        try {
            var _ = cluster.observe();
            return false;
        } catch (TakhinException _) {
            return true;
        }
    }

    private Optional<Sighting> sight(Journal.Node node) {
        try {
            var process = cluster.process(node.id());
            return Optional.of(new Sighting(surroundings.nowMs(), process.nodeMs(), process.uptimeMs()));
        } catch (TakhinException _) {
            return Optional.empty();
        }
    }

    private void moveLeadership(Journal.Node node, Journal journal) {
        var successors = planner.successors(node, journal, latest);
        if (successors.isEmpty()) {
            return;
        }
        surroundings.note("node " + node.id() + ": moving leadership away");
        try {
            cluster.moveLeadership(node.id(), successors);
        } catch (TakhinException e) {
            surroundings.note("node " + node.id() + ": it transfers the rest itself when it stops: "
                    + e.error().message());
        }
    }
}
