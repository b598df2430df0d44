package io.takhin.daemon.cluster.membership;

import io.takhin.common.admin.cluster.Problem;
import io.takhin.common.admin.member.MembershipReply;
import io.takhin.common.admin.member.NodeAdd;
import io.takhin.common.admin.member.NodeMakeVoter;
import io.takhin.common.admin.member.NodeRemove;
import io.takhin.common.admin.member.NodeSetVoters;
import io.takhin.common.error.AdminError;
import io.takhin.common.error.Applied;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.cluster.apply.Signals;
import io.takhin.daemon.cluster.group.LostEntries;
import io.takhin.daemon.cluster.group.RaftGroupMember;
import io.takhin.daemon.core.metadata.ClusterControl;
import io.takhin.daemon.core.metadata.Membership;
import io.takhin.daemon.core.metadata.MembershipChange;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.metadata.NodeAddress;
import io.takhin.daemon.port.NodeCondition;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Changes the members: checks a request against the current membership, stores the change in the metadata, and waits
 * until the metadata leader has carried it out. Blocks the caller.
 */
public record MembershipRequests(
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

    /** Options of a change. */
    private record How(boolean dryRun, boolean continuesAfterDeadline) {}

    /** Adds a node. A member that has returned with an empty directory is removed first, since it must not vote. */
    public MembershipReply add(NodeAdd.Request request, Duration timeout) {
        long deadline = group.time().nanoTime() + timeout.toNanos();
        var node = new NodeAddress(MemberArguments.id(request.id()), MemberArguments.address(request.address()));
        var how = new How(request.dryRun(), false);
        Function<Membership, MembershipPlan> addition =
                before -> MembershipPlan.add(before, node, request.learner(), request.keepLearner());
        metadata.refresh(timeout);
        var running = metadata.control().change();
        var members = running == null ? group.membership() : running.before();
        if (members.all().noneMatch(node::equals)
                || !isEmpty(node, left(deadline).dividedBy(2))) {
            return replicated(run(addition, how, left(deadline)), List.of(node.id()), deadline);
        }
        var removed = run(before -> MembershipPlan.remove(before, node.id(), true), how, left(deadline));
        var added = how.dryRun
                ? reply(true, ChangeForecast.of(addition.apply(members.without(node.id())), emptying, votes))
                : replicated(run(addition, how, left(deadline)), List.of(node.id()), deadline);
        return new MembershipReply(
                how.dryRun,
                true,
                added.index(),
                removed.before(),
                added.after(),
                Stream.concat(removed.steps().stream(), added.steps().stream()).toList(),
                how.dryRun ? removed.warnings() : added.warnings());
    }

    /**
     * Whether a node without data answers at a member's address. Waits for one that is starting, and fails if the
     * member is down.
     */
    private boolean isEmpty(NodeAddress member, Duration timeout) {
        long deadline = group.time().nanoTime() + timeout.toNanos();
        try {
            boolean empty = joinClient.check(member, timeout);
            if (!empty
                    && signals.await(() -> Optional.of(member.id()).filter(monitor::alive), deadline)
                            .isEmpty()) {
                throw TakhinException.of(
                                ErrorCode.CONFLICT,
                                "node " + member.id() + " is a member already, but the process at " + member.raft()
                                        + " does not take part in the cluster")
                        .withHint("for the reason, run takhin health");
            }
            return empty;
        } catch (TakhinException e) {
            if (monitor.alive(member.id())) {
                return false;
            }
            throw e.error().code() == ErrorCode.DEADLINE
                    ? e.withHint("it is a member already, and nothing was changed: start it; if its directory is empty"
                            + " then, repeat this command")
                    : e;
        }
    }

    /** Makes a learner a voter. */
    public MembershipReply promote(NodeMakeVoter.Request request, Duration timeout) {
        int id = MemberArguments.id(request.id());
        if (group.standbys().contains(id)) {
            throw TakhinException.of(
                            ErrorCode.REFUSED,
                            "node " + id + " is a standby: the cluster chooses the voters of the metadata by rack")
                    .withHint("it gets a vote by itself when one is needed; see the racks with: takhin node list -o"
                            + " wide");
        }
        long deadline = group.time().nanoTime() + timeout.toNanos();
        var how = new How(request.dryRun(), false);
        return replicated(run(before -> MembershipPlan.promote(before, id), how, timeout), List.of(id), deadline);
    }

    /** Removes a node. */
    public MembershipReply remove(NodeRemove.Request request, Duration timeout) {
        int id = MemberArguments.id(request.id());
        var how = new How(request.dryRun(), false);
        return run(before -> MembershipPlan.remove(before, id, Boolean.TRUE.equals(request.ifExists())), how, timeout);
    }

    /** Changes the set of voters. */
    public MembershipReply setVoters(NodeSetVoters.Request request, Duration timeout) {
        long deadline = group.time().nanoTime() + timeout.toNanos();
        var reply = run(
                before -> MembershipPlan.setVoters(
                        before,
                        request.ids().stream()
                                .map(word -> MemberArguments.named(before, word))
                                .toList()),
                new How(request.dryRun(), true),
                timeout);
        return replicated(reply, metadata.voters(), deadline);
    }

    /** Returns the reply to a change once the data groups that lacked a replica have one on these nodes. */
    private MembershipReply replicated(MembershipReply reply, List<Integer> nodes, long deadline) {
        if (!reply.dryRun()) {
            nodes.stream().filter(group.membership()::votes).forEach(id -> emptying.awaitMissingReplicas(id, deadline));
        }
        return reply;
    }

    /** The cluster updates addresses by itself at any time, which must not fail a request: it is planned again. */
    private MembershipReply run(Function<Membership, MembershipPlan> planner, How how, Duration timeout) {
        long deadline = group.time().nanoTime() + timeout.toNanos();
        var control = withoutAddressUpdate(deadline);
        try {
            return attempt(planner, how, control, deadline);
        } catch (TakhinException e) {
            var last = e.error().code() == ErrorCode.CONFLICT && control.change() == null
                    ? withoutAddressUpdate(deadline).last()
                    : control.last();
            if (last.equals(control.last()) || !AddressUpdater.isUpdate(last)) {
                throw e;
            }
            return run(planner, how, left(deadline));
        }
    }

    /** The current state, after an update of addresses has ended or the deadline has passed. */
    private ClusterControl withoutAddressUpdate(long deadline) {
        metadata.refresh(left(deadline));
        return signals.await(
                        () -> Optional.of(metadata.control())
                                .filter(now -> now.change() == null
                                        || !AddressUpdater.isUpdate(now.change().id())),
                        deadline)
                .orElseGet(metadata::control);
    }

    private MembershipReply attempt(
            Function<Membership, MembershipPlan> planner, How how, ClusterControl control, long deadline) {
        var running = control.change();
        var before = running == null ? group.membership() : running.before();
        var plan = planner.apply(before);
        if (running == null) {
            plan.leaving().forEach(emptying::refuseLostGroups);
            plan.leaving().forEach(this::refuseWhileEntriesAreMissing);
        }
        var forecast = ChangeForecast.of(plan, emptying, votes);
        if (!how.dryRun
                && !plan.leaving().isEmpty()
                && plan.steps().size() > plan.leaving().size()) {
            // The replicas of the nodes that leave move to those that join or are promoted.
            var _ = run(now -> planner.apply(now).withoutRemovals(), how, left(deadline));
            var _ = run(planner, how, left(deadline));
            return reply(false, forecast);
        }
        if (running != null) {
            // Repeating the request waits for the change in progress.
            if (!running.what().equals(plan.what()) || how.dryRun) {
                throw new TakhinException(
                        AdminError.of(ErrorCode.CONFLICT, "another membership change is in progress: " + running.what())
                                .withHint("see its progress with: takhin node list"));
            }
            return follow(running.id(), forecast, deadline);
        }
        if (plan.steps().isEmpty()) {
            return reply(how.dryRun, forecast);
        }

        plan.refuseQuorumLoss(group.standbys(), monitor::alive);
        plan.refuseLastCopy(id -> id == group.nodeId()
                ? ownCondition.get().hasAllReplicas()
                : monitor.alive(id) && monitor.hasAllReplicas(id));
        for (var node : plan.joining()) {
            if (joinClient.check(node, left(deadline))) {
                emptying.refuseFormerReplicas(node.id());
            }
            plan.refuseTakenAddress(node, monitor::alive);
            if (!how.dryRun) {
                joinClient.join(node, left(deadline));
            }
        }
        if (how.dryRun) {
            return reply(true, forecast);
        }
        empty(plan.leaving(), deadline);
        plan.joining().stream()
                .filter(node ->
                        control.isEmptied(node.id()) || control.drained().contains(node.id()))
                .forEach(node ->
                        metadata.command(new MetadataCommand.DrainNode(node.id(), false, false), left(deadline)));
        var change = new MembershipChange(
                UUID.randomUUID().toString(),
                plan.what(),
                plan.steps(),
                0,
                plan.before(),
                plan.fallback(),
                false,
                how.continuesAfterDeadline ? 0 : rollbackAt(left(deadline)));
        metadata.command(new MetadataCommand.StartChange(change, control.last()), left(deadline));
        return follow(change.id(), forecast, deadline);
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
     * Moves the replicas of nodes to others. All are marked first, so that none of them gets replicas or is waited for.
     */
    private void empty(List<Integer> ids, long deadline) {
        ids.forEach(id -> metadata.command(new MetadataCommand.DrainNode(id, true, true), left(deadline)));
        ids.forEach(id -> emptying.await(id, deadline));
    }

    /** The rollback time, early enough that the caller still receives its result. */
    private long rollbackAt(Duration left) {
        long reserveMs = Math.min(5_000, left.toMillis() / 3);
        return clock.millis() + left.toMillis() - reserveMs;
    }

    private Duration left(long deadline) {
        return Duration.ofNanos(Math.max(1, deadline - group.time().nanoTime()));
    }

    private MembershipReply follow(String id, ChangeForecast forecast, long deadline) {
        var plan = forecast.plan();
        var failed = signals.await(() -> result(id), deadline);
        if (failed.isPresent()) {
            awaitEffect(plan, failed.get(), deadline);
            return reply(false, forecast);
        }
        throw new TakhinException(new AdminError(
                ErrorCode.DEADLINE,
                plan.what() + " is not complete yet" + missing(plan),
                true,
                Applied.UNKNOWN,
                "the leader continues it: see its progress with: takhin node list"));
    }

    /** Whether a change has failed; empty while it is in progress. */
    private Optional<Boolean> result(String id) {
        var control = metadata.control();
        // A removed node receives no more metadata, but the other members report the result.
        return control.last().equals(id)
                ? Optional.of(control.lastFailed())
                : monitor.statuses().stream()
                        .filter(status -> status.lastChange().equals(id))
                        .map(status -> status.lastFailed())
                        .findFirst();
    }

    private void awaitEffect(MembershipPlan plan, boolean failed, long deadline) {
        if (failed && !plan.leaving().isEmpty()) {
            int id = plan.leaving().getFirst();
            throw new TakhinException(new AdminError(
                    ErrorCode.DEADLINE,
                    plan.what() + " was not complete by the deadline; node " + id
                            + " stays a member, but has no replicas",
                    true,
                    Applied.YES,
                    "see takhin health, and run the same command again; to keep the node, run takhin node undrain "
                            + id));
        }
        if (failed) {
            boolean kept = !plan.fallback().equals(plan.before());
            throw new TakhinException(new AdminError(
                    ErrorCode.DEADLINE,
                    plan.what() + " was not complete by the deadline" + missing(plan)
                            + (kept ? "; the node stays as a learner" : "; the change was rolled back"),
                    true,
                    kept ? Applied.YES : Applied.NO,
                    "see the node's log, or allow more time with --timeout"));
        }
        plan.joining().stream()
                .filter(plan.after().voters()::contains)
                .forEach(node -> awaitServing(node.id(), deadline));
    }

    /** Waits until a new voter serves clients: it joins before its listeners are ready. */
    private void awaitServing(int id, long deadline) {
        if (signals.await(
                        () -> monitor.status(id)
                                .filter(status -> status.condition().serving()),
                        deadline)
                .isEmpty()) {
            throw new TakhinException(new AdminError(
                    ErrorCode.DEADLINE,
                    "node " + id + " is a member now, but does not serve clients yet",
                    true,
                    Applied.YES,
                    "look at its log, or run takhin health with its address in --bootstrap"));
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

    private MembershipReply reply(boolean dryRun, ChangeForecast forecast) {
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
