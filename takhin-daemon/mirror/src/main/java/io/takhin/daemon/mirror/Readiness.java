package io.takhin.daemon.mirror;

import io.takhin.daemon.mirror.Application.Copied;
import io.takhin.daemon.mirror.Application.Input;
import io.takhin.daemon.mirror.Application.Outside;
import io.takhin.daemon.mirror.Application.Presence;
import io.takhin.daemon.mirror.Application.Promoted;
import io.takhin.daemon.mirror.Application.Uncopied;
import io.takhin.daemon.mirror.ConsumerGroupResult.State;
import io.takhin.daemon.port.group.ConsumerGroupAdmin.Committed;
import io.takhin.daemon.port.group.ConsumerGroupAdmin.NamedPartition;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which offsets an application gets here, and whether it can move: it can if all its offsets are here and have
 * stopped changing at the source, and its records have known schemas. {@code check}, {@code status}, {@code sync} and
 * {@code promote} all report this decision. Pure.
 *
 * <p>An offset never advances beyond the end of the copy, or beyond the one in {@link CoveredOffsets}. The offsets of a
 * consumer group are left alone if it has had a member here, or if somebody else has changed an offset that was written
 * for it; it then gets only those that it lacks. What was written is known only to the node that wrote it, so after a
 * change of the metadata leader an offset is first moved only forward. A consumer group that has neither members nor
 * offsets here is deleted, as its coordinator would do later, and then follows again. That is the state of a former
 * source whose outdated topics were deleted.
 *
 * @param copied the topics whose offsets follow
 * @param detached the mirrored topics that the source hides, or whose name another topic has there now
 * @param promoting the topics that are about to be promoted, if any
 * @param lag why the newest offsets are not covered, if they are not
 */
record Readiness(Set<String> copied, Set<String> detached, Set<String> promoting, String lag) {

    private static final String JOINED = "it has had members here, so its offsets no longer follow";

    /**
     * A decision.
     *
     * @param result empty if there is nothing to report
     * @param reset whether to delete the consumer group here first
     * @param offsets the offsets that the consumer group should have in this cluster
     */
    record Verdict(Optional<ConsumerGroupResult> result, boolean reset, List<Committed> offsets) {}

    private record Finding(State state, String text) {}

    Verdict decide(Application app) {
        if (app.inputs().stream().allMatch(Outside.class::isInstance)) {
            return new Verdict(Optional.empty(), false, List.of());
        }
        if (app.presence() == Presence.SHARE_GROUP) {
            return new Verdict(report(app, related(app, finding(State.LOCAL, JOINED))), false, List.of());
        }
        boolean moved = app.presence() == Presence.RUNNING
                || (app.presence() == Presence.STOPPED
                        && (!app.here().isEmpty() || copies(app).findAny().isEmpty()));
        var reason = moved
                ? Optional.of(JOINED)
                : copies(app).flatMap(input -> changedHere(app, input)).findFirst();
        return reason.isPresent() ? leftAlone(app, reason.get()) : following(app);
    }

    private Verdict following(Application app) {
        var findings = Stream.of(
                        uncopiedInputs(app),
                        related(app, onlyHere(app)),
                        copies(app).flatMap(input -> gap(app, input)),
                        related(app, missingSchemas(app)),
                        related(app, activity(app)))
                .flatMap(each -> each);
        var result = report(app, findings)
                .or(() -> Optional.of(new ConsumerGroupResult(app.name(), State.FOLLOWED, null))
                        .filter(_ -> isRelated(app)));
        return new Verdict(
                result,
                app.presence() == Presence.STOPPED,
                copies(app).map(input -> target(app, input)).toList());
    }

    /**
     * The verdict for an application whose offsets in this cluster are not overwritten. In a promotion, an application
     * that runs here and has no older offsets than at the source has moved, and has no result.
     */
    private Verdict leftAlone(Application app, String reason) {
        // While a consumer group has members, its coordinator accepts offsets only from them.
        var added = copies(app)
                .filter(input ->
                        app.presence() != Presence.RUNNING && !app.here().containsKey(input.partition()))
                .filter(input -> target(app, input).equals(input.there()))
                .map(Copied::there)
                .toList();
        var remaining = copies(app).findAny().isEmpty()
                ? Stream.<Finding>empty()
                : promoting.isEmpty() ? finding(State.LOCAL, reason) : related(app, activity(app));
        var findings = Stream.of(
                uncopiedInputs(app),
                copies(app).flatMap(input -> difference(app, input, reason)),
                related(app, missingSchemas(app)),
                remaining);
        return new Verdict(report(app, findings.flatMap(each -> each)), false, added);
    }

    /**
     * The first of the most serious findings. An application that does not read the topics of a promotion may write
     * them, but never prevents it.
     */
    private Optional<ConsumerGroupResult> report(Application app, Stream<Finding> findings) {
        return findings.reduce((first, next) -> next.state.compareTo(first.state) > 0 ? next : first)
                .map(worst ->
                        new ConsumerGroupResult(app.name(), isRelated(app) ? worst.state : State.LOCAL, worst.text));
    }

    private boolean isRelated(Application app) {
        return promoting.isEmpty()
                || app.inputs().stream()
                        .anyMatch(input -> promoting.contains(input.partition().topic()));
    }

    private Stream<Finding> related(Application app, Stream<Finding> findings) {
        return isRelated(app) ? findings : Stream.empty();
    }

    /**
     * The offset to commit in this cluster. Without a covered offset, the application keeps its offset here or gets the
     * start of the copy, because a consumer without any offset begins at the end by default.
     */
    private static Committed target(Application app, Copied input) {
        var safe = Stream.of(input.covered(), app.here().get(input.partition()))
                .filter(Objects::nonNull)
                .findFirst()
                .filter(known -> known.offset() >= input.start())
                .orElseGet(() -> new Committed(input.partition(), input.start()));
        var chosen = safe.offset() < input.there().offset() ? safe : input.there();
        return new Committed(input.partition(), Math.min(chosen.offset(), input.end()), chosen.metadata());
    }

    private static Stream<String> changedHere(Application app, Copied input) {
        var local = app.here().get(input.partition());
        long there = Math.min(input.there().offset(), input.end());
        if (local == null
                || local.offset() == there
                || (input.written().isEmpty()
                        ? local.offset() < there && !local.metadata().equals(Committed.SET_HERE)
                        : local.offset() == input.written().getAsLong())) {
            return Stream.empty();
        }
        return Stream.of("its offset in " + text(input.partition()) + " is " + local.offset() + " here and " + there
                + " at the source, and may have been committed here; to follow again, delete the group here");
    }

    /** Why the application would not resume a copied partition at its position at the source. */
    private Stream<Finding> gap(Application app, Copied input) {
        var partition = text(input.partition());
        long there = input.there().offset();
        long target = target(app, input).offset();
        var waiting = promoting.contains(input.partition().topic()) ? State.HELD : State.INCOMPLETE;
        if (target > input.start()
                && (input.covered() == null || input.covered().offset() < target)) {
            return finding(
                    waiting,
                    "it may skip inputs before its offset " + target + " in " + partition
                            + ", because their results may not be copied: " + lag);
        }
        if (target < Math.min(there, input.end())) {
            return finding(
                    waiting,
                    "its offset in " + partition + " is held at " + target + " instead of " + there
                            + " until all earlier records are copied: " + lag);
        }
        if (there > input.end()) {
            return finding(
                    State.INCOMPLETE,
                    "its offset in " + partition + " is " + there + ", but the copy ends at " + input.end()
                            + "; if the source does too, correct the offset there");
        }
        return input.next() < input.start()
                ? finding(
                        State.INCOMPLETE,
                        "it would skip offsets " + input.next() + " to " + (input.start() - 1) + " of " + partition
                                + ", which retention has deleted here but not at the source; let it read them there")
                : Stream.empty();
    }

    /**
     * Like {@code gap}, for offsets that are not overwritten. An offset that is ahead of the source while the
     * application does not run here may be from a trial run.
     */
    private Stream<Finding> difference(Application app, Copied input, String reason) {
        var local = app.here().get(input.partition());
        long there = Math.min(input.there().offset(), input.end());
        if (local == null) {
            return app.presence() == Presence.RUNNING
                    ? finding(
                            State.MISSING,
                            reason + "; it has no offset in " + text(input.partition())
                                    + " here and would skip records: stop it here, run takhin mirror sync, and start"
                                    + " it again")
                    : promoting.isEmpty()
                                    && app.presence() == Presence.STOPPED
                                    && !target(app, input).equals(input.there())
                            ? finding(
                                    State.MISSING,
                                    "it has no offset in " + text(input.partition())
                                            + " here yet, and would skip records: do not start it before the copy has"
                                            + " caught up")
                            : gap(app, input);
        }
        if (local.offset() < there) {
            return finding(State.BEHIND, reason + "; it would read " + range(input, local.offset(), there) + " again");
        }
        return local.offset() > there && !promoting.isEmpty() && app.presence() != Presence.RUNNING
                ? finding(
                        State.LOCAL,
                        reason + "; it would skip " + range(input, there, local.offset())
                                + ", unless it has processed them here")
                : Stream.empty();
    }

    /**
     * Findings for the application's offsets in partitions that are not being copied, unless it has reached those
     * offsets here in another way.
     */
    private static Stream<Finding> uncopiedInputs(Application app) {
        return app.inputs().stream().flatMap(input -> {
            var partition = input.partition();
            var local = app.here().get(partition);
            long ahead = local == null ? -1 : local.offset() - input.there().offset();
            return switch (input) {
                case Copied _ -> Stream.empty();
                case Uncopied _ -> notCopied(partition);
                case Outside _, Promoted _
                when ahead > 0 && app.presence() == Presence.NEVER ->
                    finding(
                            State.LOCAL,
                            "it would skip "
                                    + range(
                                            input,
                                            input.there().offset(),
                                            input.there().offset() + ahead) + ", unless it has processed them here");
                case Outside _, Promoted _ when ahead >= 0 -> Stream.empty();
                case Outside _ ->
                    finding(
                            State.INCOMPLETE,
                            "it also reads topic " + partition.topic()
                                    + ", which the mirror leaves out; add that to --topics, or delete these offsets at"
                                    + " the source if they are obsolete");
                case Promoted(var there) ->
                    finding(
                            State.INCOMPLETE,
                            (local == null
                                            ? "it has offset " + there.offset() + " in the promoted " + text(partition)
                                                    + " at the source, but none here"
                                            : "it has advanced to offset " + there.offset() + " in " + text(partition)
                                                    + " at the source since that topic was promoted")
                                    + "; if its results are here, set its offsets with takhin group seek");
            };
        });
    }

    /**
     * Findings for offsets in mirrored topics that the application has in this cluster, but that the source does not
     * show.
     */
    private Stream<Finding> onlyHere(Application app) {
        var shown = app.inputs().stream().map(Input::partition).collect(Collectors.toSet());
        return app.here().keySet().stream()
                .filter(partition -> !shown.contains(partition))
                .flatMap(partition -> {
                    if (detached.contains(partition.topic())) {
                        return notCopied(partition);
                    }
                    return copied.contains(partition.topic())
                                    && (promoting.isEmpty() || promoting.contains(partition.topic()))
                            ? finding(
                                    State.INCOMPLETE,
                                    "it has an offset in " + text(partition)
                                            + " here, but none at the source; to follow again, delete the group here")
                            : Stream.empty();
                });
    }

    private static Stream<Finding> missingSchemas(Application app) {
        return copies(app)
                .flatMap(input -> Stream.ofNullable(input.schemaProblem()))
                .flatMap(problem -> finding(State.INCOMPLETE, problem));
    }

    private static Stream<Finding> activity(Application app) {
        return switch (app.activity()) {
            case STOPPED -> Stream.empty();
            case COMMITTING ->
                finding(
                        State.FOLLOWED,
                        "it has no members, but may still be committing offsets at the source; stop it there, and try"
                                + " again shortly");
            case MEMBERS -> finding(State.FOLLOWED, "it still has members at the source");
            case TRANSACTION -> finding(State.FOLLOWED, "it has offsets in an open transaction");
        };
    }

    private static Stream<Copied> copies(Application app) {
        return app.inputs().stream().filter(Copied.class::isInstance).map(Copied.class::cast);
    }

    private static Stream<Finding> notCopied(NamedPartition partition) {
        return finding(State.INCOMPLETE, "it reads topic " + partition.topic() + ", which is not being copied");
    }

    private static Stream<Finding> finding(State state, String text) {
        return Stream.of(new Finding(state, text));
    }

    private static String range(Input input, long from, long toExclusive) {
        return "offsets " + from + " to " + (toExclusive - 1) + " of " + text(input.partition());
    }

    private static String text(NamedPartition partition) {
        return partition.topic() + "-" + partition.partition();
    }
}
