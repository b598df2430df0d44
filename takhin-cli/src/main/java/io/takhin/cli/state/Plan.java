package io.takhin.cli.state;

import io.takhin.cli.state.ApplyResult.Action;
import io.takhin.cli.state.ApplyResult.Change;
import io.takhin.common.admin.Consequence;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The steps from the cluster's state to the desired one. Deletions come after the other steps. Then follow the access
 * control list and the changes of superusers, because they may revoke permissions that all others need. Used once, by
 * one thread.
 */
final class Plan {

    /** Changes made by one request. {@code run} takes whether it is a dry run. */
    record Step(List<Change> changes, Consumer<Boolean> run) {}

    private final boolean prune;
    private final List<Step> steps = new ArrayList<>();
    private final List<Step> deletions = new ArrayList<>();
    private final List<Step> acls = new ArrayList<>();
    private final List<Step> superusers = new ArrayList<>();
    private final List<String> unlisted = new ArrayList<>();
    private final List<String> resets = new ArrayList<>();
    private final List<String> differences = new ArrayList<>();
    private final List<String> conflicts = new ArrayList<>();
    private final Set<Consequence> consequences = new LinkedHashSet<>();

    Plan(boolean prune) {
        this.prune = prune;
    }

    /** Whether to delete resources that are not in the file. */
    boolean prune() {
        return prune;
    }

    void add(Change change, Consumer<Boolean> run) {
        add(List.of(change), run);
    }

    /** Adds one request that makes several changes. */
    void add(List<Change> changes, Consumer<Boolean> run) {
        if (!changes.isEmpty()) {
            (changes.getFirst().action() == Action.DELETE ? deletions : steps).add(new Step(changes, run));
        }
    }

    /** Adds a change that runs with the deletions, after the other steps. */
    void addLate(Change change, Consumer<Boolean> run) {
        deletions.add(new Step(List.of(change), run));
    }

    /** Adds the change or the deletion of a superuser, who may be the caller. */
    void addLast(Change change, Consumer<Boolean> run) {
        superusers.add(new Step(List.of(change), run));
    }

    void addAcls(List<Change> changes, Consumer<Boolean> run) {
        acls.add(new Step(changes, run));
    }

    /** Notes a resource that is not in the file and is kept. */
    void unlisted(String thing) {
        unlisted.add(thing);
    }

    /** Notes a config or a right that is not in the file, and that a step resets. */
    void resets(String config) {
        resets.add(config);
    }

    /** The configs and rights that the steps reset. A reset retention may delete records. */
    List<String> resets() {
        return resets;
    }

    /** Notes a difference that no change can resolve. */
    void conflict(String problem) {
        conflicts.add(problem);
    }

    /** Notes a difference that stays, and does not prevent the other steps. */
    void differs(String difference) {
        differences.add(difference);
    }

    /** Notes what the dry run of a step has found. */
    void causes(@Nullable List<Consequence> found) {
        if (found != null) {
            consequences.addAll(found);
        }
    }

    /** Prepares for further dry runs. */
    void forgetConsequences() {
        consequences.clear();
    }

    /** What the dry runs of the steps have found. */
    List<Consequence> consequences() {
        return List.copyOf(consequences);
    }

    /** The result after these changes. */
    ApplyResult result(boolean dryRun, List<Change> changes) {
        return new ApplyResult(
                dryRun,
                changes,
                unlisted,
                differences.isEmpty() ? null : differences,
                Consequence.member(consequences()));
    }

    /**
     * All steps in order.
     *
     * @throws TakhinException with CONFLICT if the state can't be reached by changes, such as fewer partitions
     */
    List<Step> steps() {
        if (!conflicts.isEmpty()) {
            throw TakhinException.of(ErrorCode.CONFLICT, String.join("; ", conflicts))
                    .withHint("correct the file, or change the cluster first");
        }
        var all = new ArrayList<>(steps);
        all.addAll(deletions);
        all.addAll(acls);
        all.addAll(superusers);
        return all;
    }
}
