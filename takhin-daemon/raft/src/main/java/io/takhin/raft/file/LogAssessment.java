package io.takhin.raft.file;

import io.takhin.common.error.FileErrors;
import io.takhin.raft.LogPosition;
import io.takhin.raft.loss.LogMark;
import io.takhin.raft.loss.RaftMeta;
import io.takhin.raft.loss.SuspectedLoss;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.segmented.SegmentScan;
import org.apache.ratis.server.raftlog.segmented.SegmentScan.End;

/**
 * What the files of a replica say about the entries that it has acknowledged.
 *
 * @param segments all files of its log, ordered by their first usable entry
 * @param snapshot the last entry of its newest intact snapshot, or {@link LogPosition#START}
 */
record LogAssessment(List<SegmentScan> segments, LogPosition snapshot, LogMark mark) {

    /** Reads a log; the listener gets its intact entries in any order. */
    static LogAssessment read(Path current, int logId, LogPosition snapshot, Consumer<LogEntryProto> listener)
            throws IOException {
        var segments = new ArrayList<SegmentScan>();
        try (var files = Files.newDirectoryStream(current, SegmentScan::isSegment)) {
            for (var file : files) {
                try {
                    segments.add(SegmentScan.of(file, logId, snapshot.index(), RaftFiles.ENTRY_BYTES_MAX, listener));
                } catch (IOException e) {
                    throw FileErrors.naming(file, e);
                }
            }
        }
        segments.sort(Comparator.comparingLong(SegmentScan::first)
                .thenComparingLong(segment -> -segment.last().index()));
        return new LogAssessment(segments, snapshot, LogMark.read(current, logId));
    }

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

    /**
     * The last entry that the replica certainly had. No crash destroys the log mark, so if the mark is missing, an
     * unclear end of the log counts as a loss.
     */
    LogPosition reached() {
        var shown = lastEvidencedEntry();
        return mark.equals(LogMark.NONE) && !isBounded()
                ? shown.max(new LogPosition(end().term(), end().index() + 1))
                : shown;
    }

    /** The last entry of which any file has evidence. */
    private LogPosition lastEvidencedEntry() {
        var reached = end().max(mark.synced());
        for (var segment : segments) {
            reached = segment.isEmpty() ? reached : reached.max(segment.last());
            if (segment.end() == End.DAMAGED && !isMarkExact()) {
                reached = reached.max(
                        new LogPosition(reached.term(), segment.last().index() + 1));
            }
        }
        return reached;
    }

    /** Whether the replica has certainly acknowledged nothing beyond {@link #reached}. */
    boolean isBounded() {
        if (isMarkExact()) {
            // A log mark that is before the snapshot may come from an older copy of the whole log.
            return !snapshot.isAheadOf(mark.synced());
        }
        return !segments.isEmpty()
                && segments.getLast().end() == End.MARKED
                && segments.getLast().last().equals(lastEvidencedEntry());
    }

    /** Whether the mark is exact, and no segment shows that the mark's file is outdated. */
    private boolean isMarkExact() {
        long index = mark.synced().index();
        return mark.isExact()
                && segments.stream()
                        .noneMatch(segment -> segment.first() > index
                                || (mark.boot() == LogMark.CLOSED
                                        && segment.last().index() > index));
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
            return mark.equals(LogMark.NONE)
                    ? Optional.of(LogMark.file(current) + " is damaged or missing")
                    : Optional.empty();
        }
        long next = end().index() + 1;
        return Optional.of(segments.stream()
                .filter(segment -> segment.end() != End.CLOSED && segment.last().index() < next)
                .map(segment -> segment.file() + " is damaged or incomplete")
                .findFirst()
                .orElse("entry " + next + " is in no snapshot and in no file in " + current));
    }

    /**
     * Why the replica's log is suspect, including a stored {@code SuspectedLoss}; empty if the replica has all entries
     * that it has acknowledged.
     */
    Optional<SuspectedLoss> suspectedLoss(RaftMeta meta, Path current) {
        long term = meta.term();
        var atMost = term == 0 ? end() : isBounded() ? reached() : new LogPosition(term, Long.MAX_VALUE);
        var cause = damage(current).orElse("the last write in " + current + " is incomplete or damaged");
        return Stream.concat(
                        Stream.ofNullable(meta.suspectedLoss()), Stream.of(new SuspectedLoss(reached(), atMost, cause)))
                .filter(suspectedLoss -> suspectedLoss.atMost().isAheadOf(end()))
                .reduce(SuspectedLoss::and);
    }
}
