package io.takhin.cli.backup;

import io.takhin.cli.output.Text;
import io.takhin.common.backup.Gap;
import io.takhin.common.backup.RestorePoint;
import io.takhin.common.backup.write.Cut;
import io.takhin.common.model.TopicNames;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Warns when the restore point of {@code backup create} has a later state than the cluster had when the command began.
 * Anything may have been deleted in between, but two cuts show only topics and offsets.
 */
final class LaterState {

    private static final int TOPICS_LISTED = 10;

    private LaterState() {}

    /** The warning; empty if no cut was repeated, and the restore point has all offsets of the first cut. */
    static Optional<String> warning(Cut first, RestorePoint point, boolean isRepeated) {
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
        if (lacking.isEmpty() && !isRepeated) {
            return Optional.empty();
        }
        return Optional.of("the cluster changed while the backup ran, so the backup has the state of "
                + Instant.ofEpochMilli(point.key().timeMs()) + " and lacks whatever was deleted or compacted until then"
                + (lacking.isEmpty() ? "" : ", including ")
                + String.join(", ", lacking.subList(0, Math.min(lacking.size(), TOPICS_LISTED)))
                + (more > 0 ? ", and records of " + Text.count(more, "more topic") : ""));
    }
}
