package io.takhin.daemon.cluster.membership;

import io.takhin.common.admin.member.MembershipReply;
import io.takhin.common.error.AdminError;
import io.takhin.common.error.Applied;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.port.NodeTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The options of one membership request, and what it has changed so far. Each of its errors passes through
 * {@link #reporting}, so no error claims that nothing has changed after an earlier step took effect. Used by one
 * thread.
 */
final class RequestProgress {

    final boolean dryRun;
    final boolean continuesAfterDeadline;
    final long deadline;

    private final NodeTime time;
    private final List<String> completed = new ArrayList<>();
    private final Set<Integer> emptied = new TreeSet<>();

    RequestProgress(boolean dryRun, boolean continuesAfterDeadline, NodeTime time, Duration timeout) {
        this.time = time;
        this.dryRun = dryRun;
        this.continuesAfterDeadline = continuesAfterDeadline;
        this.deadline = time.nanoTime() + timeout.toNanos();
    }

    /** The time until the deadline, at least 1 ns. */
    Duration left() {
        return time.until(deadline);
    }

    /** Notes that the replicas of a node are moving away for this request. */
    void emptying(int id) {
        emptied.add(id);
    }

    boolean isEmptying(int id) {
        return emptied.contains(id);
    }

    void completed(MembershipPlan plan) {
        plan.lines().stream().filter(line -> !completed.contains(line)).forEach(completed::add);
        plan.leaving().forEach(emptied::remove);
    }

    boolean hasBegun() {
        return !completed.isEmpty() || !emptied.isEmpty();
    }

    /**
     * Runs the request. If it fails after earlier steps took effect and the error does not say so, adds those steps and
     * how to undo them to the error.
     */
    MembershipReply reporting(Supplier<MembershipReply> request) {
        try {
            return request.get();
        } catch (TakhinException e) {
            var error = e.error();
            if (!hasBegun() || error.applied() == Applied.YES) {
                throw e;
            }
            var steps = Stream.concat(completed.stream(), emptied.stream().map(id -> "start to empty node " + id));
            var hints = Stream.concat(
                    Stream.of(Objects.requireNonNullElse(error.hint(), "run the same command again")),
                    emptied.stream().map(NodeEmptying::undo));
            throw new TakhinException(
                    new AdminError(
                            error.code(),
                            error.message() + "; steps already taken: " + steps.collect(Collectors.joining(", ")),
                            error.retryable(),
                            error.applied() == Applied.NO ? Applied.YES : Applied.UNKNOWN,
                            hints.collect(Collectors.joining("; "))),
                    e);
        }
    }
}
