package io.takhin.raft.file;

import io.takhin.raft.LogPosition;
import io.takhin.raft.loss.LogDoubt;
import io.takhin.raft.loss.LogMark;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.server.raftlog.segmented.SegmentScan;
import org.apache.ratis.server.raftlog.segmented.SegmentScan.End;

/**
 * What the files of a replica say about the entries that it has acknowledged. Pure.
 *
 * @param segments all files of its log, ordered by their first usable entry
 * @param snapshot the last entry of its newest intact snapshot, or {@link LogPosition#START}
 */
record LogAssessment(List<SegmentScan> segments, LogPosition snapshot, LogMark mark) {

    /** The files whose usable entries continue the snapshot without a gap. */
    List<SegmentScan> usable() {
        var run = new ArrayList<SegmentScan>();
        long end = -1;
        for (var segment : segments) {
            if (segment.isEmpty() || segment.last().index() <= end || snapshot.excludes(segment.last())) {
                continue;
            }
            if (segment.first() != end + 1) {
                if (segment.first() > snapshot.index() + 1) {
                    continue;
                }
                run.clear();
            }
            run.add(segment);
            end = segment.last().index();
        }
        return end < snapshot.index() ? List.of() : run;
    }

    /** The last entry that the replica still has. */
    LogPosition end() {
        var usable = usable();
        return usable.isEmpty() ? snapshot : usable.getLast().last().max(snapshot);
    }

    /** The last entry that it certainly had. */
    LogPosition reached() {
        var reached = end().max(mark.synced());
        for (var segment : segments) {
            reached = segment.isEmpty() ? reached : reached.max(segment.last());
            if (segment.end() == End.DAMAGED && !mark.isExact()) {
                reached = reached.max(
                        new LogPosition(reached.term(), segment.last().index() + 1));
            }
        }
        return reached;
    }

    /** Whether it has acknowledged nothing beyond {@link #reached}. */
    boolean isBounded() {
        if (mark.isExact()) {
            // A mark before the snapshot may come from an older copy of the whole log.
            return !snapshot.isAheadOf(mark.synced());
        }
        return !segments.isEmpty()
                && segments.getLast().end() == End.MARKED
                && segments.getLast().last().equals(reached());
    }

    /** Whether the log begins after entries that no snapshot has. */
    boolean lacksSnapshot() {
        return !segments.isEmpty() && segments.getFirst().first() > snapshot.index() + 1;
    }

    /** The damage, for users; empty if a crash explains the state of the files. */
    Optional<String> damage(Path current) {
        var damaged = segments.stream().filter(SegmentScan::isDamaged).findFirst();
        if (damaged.isPresent()) {
            return Optional.of(damaged.get().file() + " is damaged");
        }
        if (!reached().isAheadOf(end())) {
            return Optional.empty();
        }
        long next = end().index() + 1;
        return Optional.of(segments.stream()
                .filter(segment -> segment.end() != End.CLOSED && segment.last().index() < next)
                .map(segment -> segment.file() + " is damaged or incomplete")
                .findFirst()
                .orElse("entry " + next + " is in no snapshot and in no file in " + current));
    }

    /** The doubt of a replica in this term; empty if it has all that it has acknowledged. */
    Optional<LogDoubt> doubt(long term, Path current) {
        var atMost = isBounded() || term == 0 ? reached() : new LogPosition(term, Long.MAX_VALUE);
        var cause = damage(current).orElse("the last write in " + current + " is incomplete or damaged");
        return Optional.of(new LogDoubt(reached(), atMost, cause)).filter(_ -> atMost.isAheadOf(end()));
    }
}
