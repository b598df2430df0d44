package io.takhin.daemon.core.metadata;

import io.takhin.common.admin.mirror.MirrorSettings;
import io.takhin.common.admin.mirror.MirrorSource;
import io.takhin.common.model.PartitionId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A mirror in the metadata. Its topics are those with a {@link MirrorLink} to it.
 *
 * @param sourceClusterId the id of the source, which is checked at each contact
 * @param promoted the names of the topics that it has copied, and never copies again
 * @param stops its stopped partitions
 * @param promotedEnds see {@link MirrorChange.Promote}, by the name of the topic
 */
public record Mirror(
        String name,
        MirrorSource source,
        String sourceClusterId,
        MirrorSettings settings,
        boolean paused,
        List<String> promoted,
        List<MirrorStop> stops,
        @Nullable SortedMap<String, Long> promotedEnds) {

    /** Copies the lists. */
    public Mirror {
        promoted = List.copyOf(promoted);
        stops = List.copyOf(stops);
    }

    /** The mirror's stopped partitions. */
    public Set<PartitionId> stopped() {
        return stops.stream().map(MirrorStop::id).collect(Collectors.toUnmodifiableSet());
    }

    /** Whether the source has more records in a promoted topic than were copied, given the sum of its end offsets. */
    public boolean lacksRecords(String promotedTopic, long sourceEnds) {
        return promotedEnds != null && sourceEnds > promotedEnds.getOrDefault(promotedTopic, Long.MAX_VALUE);
    }

    Mirror with(List<MirrorStop> newStops) {
        return new Mirror(name, source, sourceClusterId, settings, paused, promoted, newStops, promotedEnds);
    }

    Mirror promoting(TopicState topic, @Nullable Long ends) {
        var allEnds = new TreeMap<String, Long>(promotedEnds == null ? Map.of() : promotedEnds);
        if (ends != null) {
            allEnds.put(topic.name(), ends);
        }
        return new Mirror(
                name,
                source,
                sourceClusterId,
                settings,
                paused,
                Stream.concat(promoted.stream(), Stream.of(topic.name()))
                        .sorted()
                        .toList(),
                stops.stream().filter(stop -> !stop.topic().equals(topic.id())).toList(),
                allEnds.isEmpty() ? null : Collections.unmodifiableSortedMap(allEnds));
    }
}
