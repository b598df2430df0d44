package io.takhin.common.backup.write;

import io.takhin.common.backup.Gap;
import io.takhin.common.backup.ManifestKey;
import io.takhin.common.backup.RestorePoint;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.common.model.TopicNames;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the records that no restore point has: those that were written after one restore point and deleted before the
 * next. Thread-safe.
 */
public final class GapLog {

    /** The number of gaps that a manifest keeps. */
    private static final int GAPS_MAX = 100;

    /** After this time, an announced deletion is assumed to have either taken place or failed. */
    private static final long ANNOUNCED_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** The topics that were seen since the last restore point, with their names. */
    private final Map<TopicId, String> seen = new HashMap<>();

    /**
     * The topics whose records were all in a restore point when their deletion was requested, each with the time at
     * which that was noted, in ns.
     */
    private final Map<TopicId, Long> covered = new HashMap<>();

    /** The topics whose deletion was requested after the last restore point. */
    private final Set<TopicId> requested = new HashSet<>();

    /** The partitions whose logs no longer continue what was stored. */
    private final Set<PartitionId> rolledBack = new HashSet<>();

    private boolean metadataRecovered;

    /**
     * The cluster's last restore point, which may be in another full copy; null if there is none or it is unreadable.
     */
    private @Nullable RestorePoint baseline;

    /** The name of the last restore point, even if it is unreadable; null if there is none. */
    private @Nullable ManifestKey lastKey;

    /** Sets the cluster's last restore point when a writer begins, with its content if that could be read. */
    public synchronized void continueAfter(ManifestKey key, Optional<RestorePoint> point) {
        if (baseline == null || ManifestKey.ORDER.compare(baseline.key(), key) < 0) {
            baseline = point.orElse(null);
            lastKey = key;
        }
    }

    /** The cluster's last restore point, in any full copy. */
    public synchronized Optional<ManifestKey> last() {
        return Optional.ofNullable(lastKey);
    }

    /** Notes that the log of a partition has lost records that were stored. */
    synchronized void rolledBack(PartitionId partition) {
        rolledBack.add(partition);
    }

    /** Notes that the metadata was recovered after the last restore point. */
    public synchronized void metadataRecovered() {
        metadataRecovered = true;
    }

    /**
     * The offsets that recoveries have discarded between the last restore point and a cut. Reads the cluster without
     * the lock.
     */
    DiscardedOffsets discarded(Cut cut, ClusterSource cluster) throws IOException {
        RestorePoint last;
        boolean recovered;
        synchronized (this) {
            last = baseline;
            recovered = metadataRecovered;
        }
        return last == null
                ? DiscardedOffsets.NOTHING
                : DiscardedOffsets.since(last, cut.metadata(), recovered, cluster);
    }

    /** The reason of a restore point that is made because a topic is about to be deleted. */
    public static String beforeDeleting(String topic) {
        return "before deleting topic " + topic;
    }

    /** Notes that a topic is about to be deleted, and that its last records may be in no restore point. */
    public synchronized void deleting(TopicId topic, String name) {
        seen.put(topic, name);
        covered.remove(topic);
        requested.add(topic);
    }

    /** Notes that a restore point has all records of a topic that is about to be deleted. */
    public synchronized void covered(TopicId topic, long nowNanos) {
        covered.put(topic, nowNanos);
    }

    /** Notes the topics of a cut, which may not become a restore point. */
    synchronized void saw(Map<TopicId, String> topics, long nowNanos) {
        seen.putAll(topics);
        covered.entrySet()
                .removeIf(each -> topics.containsKey(each.getKey()) && nowNanos - each.getValue() > ANNOUNCED_NANOS);
    }

    /**
     * The gaps of the last restore point, followed by those between it and a cut.
     *
     * @param timeMs the time of the cut
     */
    synchronized List<Gap> until(Cut cut, long timeMs, DiscardedOffsets discarded) {
        if (baseline != null) {
            return after(baseline, cut, timeMs, discarded);
        }
        return lastKey == null ? List.of() : List.of(new Gap("", lastKey.timeMs(), timeMs, 0, Gap.Cause.UNKNOWN));
    }

    private List<Gap> after(RestorePoint last, Cut cut, long timeMs, DiscardedOffsets discarded) {
        var names = cut.metadata().names();
        long sinceMs = last.key().timeMs();
        var found = new TreeMap<String, Gap>();
        var copied = Stream.of(cut.metadata(), last.metadata())
                .flatMap(each -> Stream.concat(Stream.ofNullable(each.mirrored()), Stream.ofNullable(each.restoring())))
                .flatMap(List::stream)
                .collect(Collectors.toSet());
        for (var extent : cut.extents()) {
            long records = extent.start() - Math.max(last.partition(extent.id()).start(), last.stableEnd(extent.id()));
            var topic = Objects.requireNonNull(names.get(extent.topic()));
            // A mirrored or restored topic begins at the first offset of its source, so it never had the earlier
            // offsets.
            boolean begunAsCopy = last.partition(extent.id()).end() == 0 && copied.contains(topic);
            if (records > 0 && !begunAsCopy) {
                found.merge(topic, new Gap(topic, sinceMs, timeMs, records, Gap.Cause.TRIMMED), GapLog::joined);
            }
        }
        var before = new HashMap<>(seen);
        var inLast = last.metadata().names();
        before.putAll(inLast);
        before.forEach((id, topic) -> {
            // Another writer may have made the last restore point for the deletion.
            boolean madeForIt =
                    inLast.containsKey(id) && !requested.contains(id) && last.wasMadeFor(beforeDeleting(topic));
            if (!names.containsKey(id) && !covered.containsKey(id) && !madeForIt) {
                found.merge(topic, new Gap(topic, sinceMs, timeMs, 0, Gap.Cause.TOPIC_DELETED), GapLog::joined);
            }
        });
        found.values().removeIf(gap -> gap.cause() == Gap.Cause.TRIMMED && Gap.isExpectedIn(gap.topic()));
        var gaps = new ArrayList<Gap>();
        for (var gap : last.gaps()) {
            // Merge consecutive gaps, so that a topic whose retention is shorter than the backup interval has one
            // growing gap and does not displace other gaps.
            var next = found.get(gap.topic());
            if (gap.untilMs() == sinceMs
                    && gap.cause() == Gap.Cause.TRIMMED
                    && next != null
                    && next.cause() == Gap.Cause.TRIMMED) {
                found.merge(gap.topic(), gap, GapLog::joined);
            } else {
                gaps.add(gap);
            }
        }
        gaps.addAll(found.values());
        gaps.addAll(lost(last, timeMs, discarded));
        return gaps.subList(Math.max(0, gaps.size() - GAPS_MAX), gaps.size());
    }

    /**
     * The gaps for records that the last restore point has and the cluster has lost. Those of internal topics come
     * first, because only the last gaps are shown.
     */
    private List<Gap> lost(RestorePoint last, long timeMs, DiscardedOffsets discarded) {
        var counts = new HashMap<TopicId, Long>();
        discarded.offsets().forEach((id, count) -> counts.merge(id.topicId(), count, Long::sum));
        counts.values().removeIf(count -> count == 0);
        discarded.unknown().forEach(topic -> counts.putIfAbsent(topic, 0L));
        rolledBack.stream()
                .filter(id -> !discarded.offsets().containsKey(id))
                .forEach(id -> counts.putIfAbsent(id.topicId(), 0L));
        return last.metadata().topics().stream()
                .flatMap(topic -> Stream.ofNullable(counts.get(TopicId.parse(topic.id())))
                        .map(count -> new Gap(topic.name(), last.key().timeMs(), timeMs, count, Gap.Cause.ROLLED_BACK)))
                .sorted(Comparator.comparing(gap -> !TopicNames.isInternal(gap.topic())))
                .toList();
    }

    private static Gap joined(Gap one, Gap other) {
        return new Gap(
                one.topic(),
                Math.min(one.sinceMs(), other.sinceMs()),
                Math.max(one.untilMs(), other.untilMs()),
                one.records() + other.records(),
                Collections.max(List.of(one.cause(), other.cause())));
    }

    /** Makes a new restore point the baseline, and clears the events that its gaps now include. */
    synchronized void recorded(RestorePoint point) {
        baseline = point;
        lastKey = point.key();
        rolledBack.clear();
        metadataRecovered = false;
        seen.clear();
        requested.clear();
        covered.keySet().retainAll(point.metadata().names().keySet());
    }
}
