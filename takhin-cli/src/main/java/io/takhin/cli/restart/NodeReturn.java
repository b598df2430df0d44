package io.takhin.cli.restart;

import io.takhin.cli.output.Text;
import io.takhin.cli.restart.RestartPlanner.Verdict;
import io.takhin.common.error.TakhinException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Waits until a node has a new process, is in sync, and has served clients for the time to settle. Used once. */
final class NodeReturn {

    /** How the wait has ended. */
    sealed interface Outcome {}

    record Returned(String version) implements Outcome {}

    /** The node is well, but its command has not restarted it. */
    record NotRestarted() implements Outcome {}

    record Failed(String reason) implements Outcome {}

    private final RestartPlanner planner;
    private final Cluster cluster;
    private final Surroundings surroundings;
    private final Journal.Node node;
    private final Waiting waiting;

    /** The process that has been well without a break; null if the node is not well. */
    private @Nullable Sighting well;

    private long wellSinceMs;
    private String state = "";

    NodeReturn(RestartPlanner planner, Cluster cluster, Surroundings surroundings, Lease lease, Journal.Node node) {
        this.planner = planner;
        this.cluster = cluster;
        this.surroundings = surroundings;
        this.node = node;
        this.waiting = new Waiting(surroundings, lease::renew);
    }

    Outcome await() throws InterruptedException {
        var timeout = planner.request().timeout();
        while (true) {
            // The last look follows the deadline, which may also be the end of the grace period.
            boolean late = waiting.hasLasted(timeout);
            var outcome = look();
            if (outcome.isPresent()) {
                return outcome.get();
            }
            // A node that is well at the deadline may finish its time to settle.
            if (late
                    && (well == null
                            || waiting.hasLasted(
                                    timeout.plus(planner.request().settle()).multipliedBy(2)))) {
                return new Failed(
                        "node " + node.id() + " has not returned within " + Text.duration(timeout) + ": " + state);
            }
            waiting.pause(state);
        }
    }

    private Optional<Outcome> look() {
        try {
            var seen = cluster.observe();
            if (seen.isDown(node.id())) {
                return notYet("node " + node.id() + " is unreachable");
            }
            // The reports follow the reading of the process, so that they can't describe the process before it.
            var process = cluster.process(node.id());
            var sighting = new Sighting(surroundings.nowMs(), process.nodeMs(), process.uptimeMs());
            var trouble = cluster.observeAt(node.id())
                    .trouble(node.id())
                    .or(() -> cluster.observeAt(seen.reporter()).trouble(node.id()));
            return trouble.isPresent() ? notYet(trouble.get()) : judge(sighting, process.version());
        } catch (TakhinException e) {
            return notYet(e.error().message());
        }
    }

    private Optional<Outcome> judge(Sighting process, String version) {
        var verdict = planner.verdict(node, process);
        if (verdict != Verdict.EXPECTED && !waiting.hasLasted(planner.request().grace())) {
            return notYet("node " + node.id() + " still has the process from before the command");
        }
        if (verdict == Verdict.UNCHANGED) {
            return Optional.of(new NotRestarted());
        }
        var wrong = planner.wrongVersion(node, version);
        if (wrong.isPresent()) {
            return Optional.of(new Failed(wrong.get()));
        }
        if (well == null || process.startedAfter(well)) {
            well = process;
            wellSinceMs = surroundings.elapsedMs();
        }
        state = "node " + node.id() + " is in sync, and has to stay so for "
                + Text.duration(planner.request().settle());
        return surroundings.elapsedMs() - wellSinceMs
                        >= planner.request().settle().toMillis()
                ? Optional.of(new Returned(version))
                : Optional.empty();
    }

    private Optional<Outcome> notYet(String why) {
        well = null;
        state = why;
        return Optional.empty();
    }
}
