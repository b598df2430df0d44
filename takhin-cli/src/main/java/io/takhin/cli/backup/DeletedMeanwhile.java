package io.takhin.cli.backup;

import io.takhin.cli.output.Text;
import io.takhin.common.backup.Gap;
import io.takhin.common.backup.RestorePoint;
import io.takhin.common.backup.write.Cut;
import io.takhin.common.model.TopicNames;
import java.util.ArrayList;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/** What the cluster had when {@code backup create} began, and had deleted before the cut of the restore point. */
final class DeletedMeanwhile {

    private static final int TOPICS_LISTED = 10;

    private DeletedMeanwhile() {}

    /** The warning for the user; empty if the restore point has all offsets of the first cut. */
    static Optional<String> warning(Cut first, RestorePoint point) {
        var names = first.metadata().names();
        var kept = point.metadata().names();
        Predicate<String> matters = topic -> !TopicNames.isInternal(topic) && !Gap.isExpectedIn(topic);
        var trimmed = new TreeMap<String, Long>();
        for (var extent : first.extents()) {
            long offsets = Math.min(point.partition(extent.id()).start(), extent.end()) - extent.start();
            var topic = kept.get(extent.topic());
            if (offsets > 0 && topic != null && matters.test(topic)) {
                trimmed.merge(topic, offsets, Long::sum);
            }
        }
        var lacking = new ArrayList<String>();
        names.keySet().stream()
                .filter(id -> !kept.containsKey(id))
                .map(names::get)
                .filter(matters)
                .sorted()
                .forEach(topic -> lacking.add("topic " + topic));
        trimmed.forEach((topic, offsets) -> lacking.add(Text.count(offsets, "old offset") + " of " + topic));
        int more = lacking.size() - TOPICS_LISTED;
        return lacking.isEmpty()
                ? Optional.empty()
                : Optional.of("the backup lacks what was deleted, trimmed or expired while it ran: "
                        + String.join(", ", lacking.subList(0, Math.min(lacking.size(), TOPICS_LISTED)))
                        + (more > 0 ? ", and records of " + Text.count(more, "more topic") : ""));
    }
}
