package io.takhin.daemon.core.metadata;

import java.util.List;

/**
 * A membership change in progress: the metadata group changes from one membership to the next, step by step. It is part
 * of the metadata, so that a new leader can continue it.
 *
 * <pre>
 * step 1 ──► step 2 ──► … ──► ended
 *    └─────────┴── deadline ──► rolling back ──► ended
 * </pre>
 *
 * @param what the request, for users
 * @param steps the membership after each step
 * @param step the current step, from 0
 * @param before the initial membership
 * @param fallback the membership after a rollback
 * @param rollingBack whether it is being rolled back
 * @param deadlineMs when the rollback starts, in ms since the epoch; 0 for never
 */
public record MembershipChange(
        String id,
        String what,
        List<Membership> steps,
        int step,
        Membership before,
        Membership fallback,
        boolean rollingBack,
        long deadlineMs) {

    /** Copies the list. */
    public MembershipChange {
        steps = List.copyOf(steps);
        if (steps.isEmpty() || step < 0 || step >= steps.size()) {
            throw new IllegalArgumentException("a change needs at least one step and a valid current step");
        }
    }

    /** The membership that the cluster is changing to. */
    public Membership goal() {
        return rollingBack ? fallback : steps.get(step);
    }

    /** Whether the current step is the last one. */
    public boolean isAtLast() {
        return rollingBack || step == steps.size() - 1;
    }

    /** Whether this change removes a node: it is a member before the change, but not after the last step. */
    public boolean removes(int node) {
        return before.member(node).isPresent() && steps.getLast().member(node).isEmpty();
    }

    MembershipChange next() {
        return new MembershipChange(id, what, steps, step + 1, before, fallback, rollingBack, deadlineMs);
    }

    MembershipChange back() {
        return new MembershipChange(id, what, steps, step, before, fallback, true, deadlineMs);
    }
}
