package io.takhin.daemon.cluster.membership;

import io.takhin.common.admin.cluster.Problem;
import io.takhin.common.admin.member.MembershipReply;
import io.takhin.common.error.Applied;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.cluster.admission.JoinClient;
import io.takhin.daemon.cluster.apply.Signals;
import io.takhin.daemon.cluster.group.LostEntries;
import io.takhin.daemon.cluster.group.MetadataClient;
import io.takhin.daemon.cluster.group.RaftGroupMember;
import io.takhin.daemon.cluster.status.FollowerLag;
import io.takhin.daemon.cluster.status.MemberMonitor;
import io.takhin.daemon.core.metadata.ClusterControl;
import io.takhin.daemon.core.metadata.MemberMarks;
import io.takhin.daemon.core.metadata.Membership;
import io.takhin.daemon.core.metadata.MembershipChange;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.port.NodeCondition;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Carries out the {@link MembershipPlan} of a request: checks it against the current membership, stores the change in
 * the metadata, and waits until the metadata leader has completed it. Blocks the caller.
 *
 * <p>Requests overlap, and emptying a node takes hours. So a request is planned and checked again before each command,
 * and the command is rejected if the {@link MemberMarks} have changed since.
 */
public record PlanExecutor(
        RaftGroupMember<?> group,
        Signals signals,
        MemberMonitor monitor,
        Supplier<NodeCondition> ownCondition,
        JoinClient joinClient,
        MetadataClient metadata,
        FollowerLag lag,
        NodeEmptying emptying,
        VoteDriver votes,
        LostEntries lostEntries,
        Clock clock) {

    /**
     * Takes steps until the membership matches the initial plan, whether this request or another one has changed it.
     */
    MembershipReply run(Function<Membership, MembershipPlan> planner, RequestProgress progress) {
        metadata.refresh(progress.left());
        var control = awaitTurn(change -> AddressUpdater.isUpdate(change.id()), progress);
        var first = planner.apply(members(control));
        var forecast = ChangeForecast.of(first, emptying, votes);
        for (var plan = first; !step(plan, control, progress); ) {
            control = awaitTurn(
                    change -> !change.what().equals(first.what())
                            && (progress.hasBegun() || AddressUpdater.isUpdate(change.id())),
                    progress);
            if (control.change() == null && !group.isMembershipApplied()) {
                // The Raft configuration may already reflect a change whose start this node has yet to apply.
                metadata.refresh(progress.left());
                control = metadata.control();
            }
            var members = members(control);
            if (first.agree(members, first.after())) {
                complete(plan, progress);
                break;
            }
            plan = planner.apply(members);
            if (!first.lines().containsAll(plan.lines())) {
                throw TakhinException.of(
                                ErrorCode.CONFLICT, "another command has changed the members during " + first.what())
                        .withHint("see them with: takhin node list");
            }
            if (!first.replaces() && !plan.before().equals(first.before())) {
                forecast = ChangeForecast.of(plan, emptying, votes);
            }
        }
        return reply(progress.dryRun, forecast);
    }

    /**
     * Waits until no change that matches {@code awaited} is in progress, or until the deadline. Returns the state at
     * that time.
     */
    private ClusterControl awaitTurn(Predicate<MembershipChange> awaited, RequestProgress progress) {
        return signals.await(
                        () -> Optional.of(metadata.control())
                                .filter(now -> now.change() == null || !awaited.test(now.change())),
                        progress.deadline)
                .orElseGet(metadata::control);
    }

    Membership members(ClusterControl control) {
        var running = control.change();
        return running == null ? group.membership() : running.before();
    }

    public static TakhinException conflict(MembershipChange running) {
        return TakhinException.of(ErrorCode.CONFLICT, "another membership change is in progress: " + running.what())
                .withHint("see its progress with: takhin node list");
    }

    /** Takes the next step of a plan. Returns whether the plan is complete; otherwise the caller must plan again. */
    private boolean step(MembershipPlan whole, ClusterControl control, RequestProgress progress) {
        var plan = whole.replaces() && !progress.dryRun ? whole.withoutRemovals() : whole;
        var change = control.change();
        if (change == null) {
            check(whole, plan, control, progress);
            if (progress.dryRun || plan.steps().isEmpty()) {
                return true;
            }
            if (!prepare(plan, control, progress) || !start(plan, control, progress)) {
                return false;
            }
        } else if (!plan.includes(change) || progress.dryRun) {
            throw conflict(change);
        } else if (awaitFailed(change, plan, progress.deadline)) {
            // A repeated request waits for the change of the earlier request. It has its own deadline, so it plans
            // again if that change fails.
            metadata.refresh(progress.left());
            return false;
        }
        complete(plan, progress);
        if (whole.replaces()) {
            metadata.refresh(progress.left());
        }
        return !whole.replaces();
    }

    /**
     * Throws if a plan must be refused; changes nothing. {@code next} is the part of the plan that the next membership
     * change carries out.
     */
    private void check(MembershipPlan whole, MembershipPlan next, ClusterControl control, RequestProgress progress) {
        var untouched =
                whole.leaving().stream().filter(id -> !progress.isEmptying(id)).toList();
        untouched.forEach(emptying::refuseLostGroups);
        whole.leaving().forEach(this::refuseWhileEntriesAreMissing);
        next.refuseQuorumLoss(group.standbys(), monitor::alive);
        next.refuseUnreachableLearner(monitor::alive);
        if (!untouched.isEmpty()) {
            next.refuseLastCopy(id -> id == group.nodeId()
                    ? ownCondition.get().hasAllReplicas()
                    : monitor.alive(id) && monitor.hasAllReplicas(id));
            emptying.refuseOverlap(whole, control);
        }
        for (var node : next.joining()) {
            if (joinClient.check(node, progress.left())) {
                emptying.refuseFormerReplicas(node.id(), progress.deadline);
            }
            next.refuseTakenAddress(node, monitor::alive);
        }
    }

    /**
     * Empties the leaving nodes, and clears the drained and emptied marks that former nodes have left under the ids of
     * joining nodes. Returns true if no mark had to change, so that the earlier checks still hold.
     */
    private boolean prepare(MembershipPlan plan, ClusterControl control, RequestProgress progress) {
        for (var node : plan.joining()) {
            if (control.isEmptied(node.id()) || control.drained().contains(node.id())) {
                var _ = mark(node.id(), false, control, progress);
                return false;
            }
        }
        var next =
                plan.leaving().stream().filter(id -> !progress.isEmptying(id)).findFirst();
        if (next.isPresent() && mark(next.get(), true, control, progress)) {
            progress.emptying(next.get());
        }
        // All leaving nodes are marked first, so that none of them receives replicas or is waited for.
        if (plan.leaving().stream().allMatch(progress::isEmptying)) {
            plan.leaving().forEach(id -> emptying.await(id, progress.deadline));
        }
        return next.isEmpty();
    }

    private boolean mark(int id, boolean emptied, ClusterControl control, RequestProgress progress) {
        var checked = MemberMarks.of(control);
        return metadata.commandIfCurrent(
                new MetadataCommand.DrainNode(id, emptied, emptied, checked), checked, signals, progress.deadline);
    }

    /** Stores the change and waits for it. Returns false if another request came first. */
    private boolean start(MembershipPlan plan, ClusterControl control, RequestProgress progress) {
        plan.joining().forEach(node -> joinClient.join(node, progress.left()));
        var change = new MembershipChange(
                UUID.randomUUID().toString(),
                plan.what(),
                plan.steps(),
                0,
                plan.before(),
                plan.fallback(),
                false,
                progress.continuesAfterDeadline ? 0 : rollbackAt(progress.left()));
        var checked = MemberMarks.of(control);
        if (!metadata.commandIfCurrent(
                new MetadataCommand.StartChange(change, control.last(), checked),
                checked,
                signals,
                progress.deadline)) {
            return false;
        }
        if (awaitFailed(change, plan, progress.deadline)) {
            throw failure(plan);
        }
        return true;
    }

    /** A removed node can't return, and it may have the only copy of the entries that a Raft group waits for. */
    private void refuseWhileEntriesAreMissing(int id) {
        Stream.concat(
                        lostEntries.problems().stream(),
                        monitor.statuses().stream().flatMap(status -> status.condition().problems().stream()))
                .filter(problem -> problem.is(Problem.RAFT_LOG_INCOMPLETE))
                .findFirst()
                .ifPresent(problem -> {
                    throw TakhinException.of(
                                    ErrorCode.REFUSED,
                                    "node " + id + " can't be removed while a Raft group lacks entries")
                            .withHint(problem.message());
                });
    }

    /**
     * The time at which an unfinished change is rolled back, early enough that the caller still receives the result.
     */
    private long rollbackAt(Duration left) {
        long reserveMs = Math.min(5_000, left.toMillis() / 3);
        return clock.millis() + left.toMillis() - reserveMs;
    }

    /** Waits for the end of a change whose start this node has applied, and returns whether the change has failed. */
    private boolean awaitFailed(MembershipChange change, MembershipPlan plan, long deadline) {
        var failed = signals.await(() -> result(change.id(), plan), deadline);
        if (failed.isPresent()) {
            return failed.get();
        }
        throw TakhinException.timedOut(
                plan.what() + " is not complete yet" + missing(plan),
                Applied.UNKNOWN,
                "the leader continues it: see its progress with: takhin node list");
    }

    /** Whether a change has failed; empty while it is in progress. */
    private Optional<Boolean> result(String id, MembershipPlan plan) {
        var control = metadata.control();
        if (!control.last().equals(id) && !MemberMarks.of(control).running().equals(id)) {
            // A later change has ended too, so the result must be inferred from the current members.
            return Optional.of(!plan.agree(members(control), plan.after()));
        }
        // A removed node receives no more metadata, but the other members report the result.
        return control.last().equals(id)
                ? Optional.of(control.lastFailed())
                : monitor.statuses().stream()
                        .filter(status -> status.lastChange().equals(id))
                        .map(status -> status.lastFailed())
                        .findFirst();
    }

    /** The error for a change that ended before its last step. Its text depends on the resulting membership. */
    private TakhinException failure(MembershipPlan plan) {
        var members = members(metadata.control());
        boolean unchanged = plan.agree(members, plan.before());
        var effect = unchanged
                ? "the change was rolled back"
                : plan.agree(members, plan.fallback())
                        ? "the node stays as a learner"
                        : "takhin node list shows how far it got";
        return TakhinException.timedOut(
                plan.what() + " was not complete in time" + missing(plan) + "; " + effect,
                unchanged ? Applied.NO : Applied.YES,
                "see the node's log, or allow more time with --timeout");
    }

    private void complete(MembershipPlan plan, RequestProgress progress) {
        progress.completed(plan);
        plan.joining().stream()
                .filter(plan.after().voters()::contains)
                .forEach(node -> awaitServing(node.id(), progress.deadline));
    }

    /** Waits until a new voter serves clients: it joins before its listeners are ready. */
    private void awaitServing(int id, long deadline) {
        if (!signals.awaitUntil(
                () -> monitor.status(id)
                        .filter(status -> status.condition().serving())
                        .isPresent(),
                deadline)) {
            throw TakhinException.timedOut(
                    "node " + id + " is a member now, but does not serve clients yet",
                    Applied.YES,
                    "look at its log, or run takhin health with its address in --bootstrap");
        }
    }

    private String missing(MembershipPlan plan) {
        var words = new ArrayList<String>();
        for (var node : plan.joining()) {
            long entries = lag.of(node.id(), monitor.statuses());
            words.add(
                    entries < 0
                            ? "node " + node.id() + " has not reported its progress"
                            : "node " + node.id() + " lags by " + entries + " entries");
        }
        return words.isEmpty() ? "" : ": " + String.join(", ", words);
    }

    MembershipReply reply(boolean dryRun, ChangeForecast forecast) {
        return forecast.reply(
                dryRun,
                Math.max(
                        group.membershipIndex(),
                        monitor.statuses().stream()
                                .filter(status -> status.configuration().applied())
                                .mapToLong(status -> status.configuration().index())
                                .max()
                                .orElse(-1)),
                monitor::alive);
    }
}
