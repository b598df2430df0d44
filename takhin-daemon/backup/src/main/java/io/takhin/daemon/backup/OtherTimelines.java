package io.takhin.daemon.backup;

import io.takhin.common.backup.Catalog;
import io.takhin.common.backup.Timeline;
import java.util.Optional;
import java.util.Set;

/**
 * The timelines in a backup that are not this cluster's: those of its clones, and of {@code takhin backup create}.
 *
 * @param count their number
 * @param active one that a clone has recently written to
 */
record OtherTimelines(int count, Optional<Timeline> active) {

    static final OtherTimelines NONE = new OtherTimelines(0, Optional.empty());

    /**
     * Finds the other timelines in a catalog.
     *
     * @param own the ids of this cluster's writers
     * @param sinceMs a timeline with a later manifest counts as active, in ms since the epoch
     */
    static OtherTimelines in(Catalog catalog, Set<String> own, long sinceMs) {
        var others = catalog.timelines().stream()
                .filter(timeline -> !own.contains(timeline.id()))
                .toList();
        return new OtherTimelines(
                others.size(),
                others.stream()
                        .filter(timeline -> catalog.isContinuous(timeline.id())
                                && timeline.manifests().getLast().timeMs() > sinceMs)
                        .findFirst());
    }

    /** A message for the health report if a clone is writing; {@code own} is the id of this cluster's timeline. */
    Optional<String> problem(String own) {
        return active.map(other -> "a copy of this cluster (" + other.origin()
                + ") has recently written to the same backup, as timeline " + other.id()
                + ": stop it or unset its backup.url; this cluster's timeline is " + own);
    }
}
