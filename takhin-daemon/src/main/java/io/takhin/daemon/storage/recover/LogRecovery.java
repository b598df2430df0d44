package io.takhin.daemon.storage.recover;

import io.takhin.common.file.DurableFiles;
import io.takhin.daemon.storage.verify.BatchScanner;
import io.takhin.daemon.storage.verify.CorruptLogException;
import io.takhin.daemon.storage.verify.PartitionDirectory;
import io.takhin.daemon.storage.verify.SegmentEnd;
import io.takhin.daemon.storage.verify.SegmentFiles;
import io.takhin.daemon.storage.verify.SegmentScan;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks a log's files before Kafka opens them. Kafka's loader trusts an existing index. At a damaged batch it
 * truncates the log, even if the records after it had been flushed. This class finds the end of the log and truncates
 * only unflushed records. If flushed records are missing or damaged, the log is not opened.
 */
public final class LogRecovery {

    private static final Logger LOG = LoggerFactory.getLogger(LogRecovery.class);

    /**
     * A file with this name in a partition's directory accepts the loss of the damaged records. The operator creates
     * it.
     */
    static final String ACCEPT_LOSS_FILE = "accept-loss";

    private final PartitionDirectory files;
    private final Path directory;
    private final LastShutdown lastRun;
    private final List<SegmentFiles> segments;
    private final BatchScanner.Rules rules;
    private final boolean lossAccepted;

    private LogRecovery(PartitionDirectory files, LastShutdown lastRun) throws IOException {
        this.files = files;
        this.directory = files.path();
        this.lastRun = lastRun;
        this.segments = files.segments();
        this.rules = files.rules();
        this.lossAccepted = files.has(ACCEPT_LOSS_FILE);
    }

    /**
     * Truncates an incomplete end and deletes invalid indexes, which Kafka then rebuilds.
     *
     * @throws CorruptLogException if flushed records are missing or damaged
     */
    public static void inspect(PartitionDirectory files, LastShutdown lastRun) throws IOException {
        var inspector = new LogRecovery(files, lastRun);
        inspector.run();
        if (inspector.lossAccepted) {
            Files.delete(inspector.directory.resolve(ACCEPT_LOSS_FILE));
        }
    }

    /**
     * Checks the log that Kafka has loaded from these files. In a compacted log, nothing would notice later that it has
     * removed records.
     *
     * @throws CorruptLogException if flushed records are missing
     */
    public static void checkLoaded(PartitionDirectory files, LastShutdown lastRun, long endOffset) throws IOException {
        if (endOffset < lastRun.recoveryPoint() && !files.has(ACCEPT_LOSS_FILE)) {
            new LogRecovery(files, lastRun).reportLoss(files.path(), 0, endOffset, "the log ends there");
        }
    }

    /**
     * Keeps the operator's acceptance of a loss for the next start, because a running node has told clients of those
     * records.
     *
     * @throws CorruptLogException if a partition's directory has one
     */
    public static void refuseLoss(Path directory) throws CorruptLogException {
        var file = directory.resolve(ACCEPT_LOSS_FILE);
        if (Files.exists(file)) {
            throw new CorruptLogException(directory, "restart the node, so that " + file + " takes effect");
        }
    }

    private void run() throws IOException {
        if (segments.isEmpty()) {
            if (lastRun.recoveryPoint() > 0 && !files.swapping()) {
                reportLoss(directory, 0, lastRun.startOffset(), "its segments are missing");
            }
            return;
        }
        // Otherwise a compaction was interrupted between its two renames. Kafka completes it, and its output is
        // verified on first read.
        if (!files.swapping()) {
            checkClosed();
        }
        for (var missing : rules.gapless() ? List.<SegmentFiles>of() : files.missingSegments()) {
            if (missing.wasEmptied()) {
                reportEmptied(missing);
            }
        }
        // Not for a log that has never had a record: with indexes, it would open despite an invalid
        // segment.index.bytes.
        if (lastRun.clean()
                && segments.getLast().baseOffset() > 0
                && segments.getLast().logBytes() == 0) {
            createIndexes(segments.getLast());
        }
        if (lastRun.clean()) {
            checkEnd();
        } else {
            checkUnflushed();
        }
    }

    private void checkClosed() throws IOException {
        for (int n = 0; n < segments.size(); n++) {
            // Kafka recovers a segment without an index and would truncate it at the first damaged batch, which would
            // leave a gap.
            if (n < firstToScan()
                    && !files.has(String.valueOf(segments.get(n).offsetIndex().getFileName()))) {
                scanFlushed(segments.get(n));
            }
            // In other logs the gap in the offsets shows this.
            if (isClosedWithFlushedRecords(n)
                    && !rules.gapless()
                    && segments.get(n).wasEmptied()) {
                reportEmptied(segments.get(n));
            }
        }
    }

    /** A segment gets its indexes with its first record, but Kafka's loader logs an error if it has none. */
    private static void createIndexes(SegmentFiles empty) throws IOException {
        for (var index : List.of(empty.offsetIndex(), empty.timeIndex())) {
            if (Files.notExists(index)) {
                Files.createFile(index);
            }
        }
    }

    /** Index of the first segment that Kafka recovers: the one that contains the recovery point. */
    private int firstToScan() {
        int last = segments.size() - 1;
        if (lastRun.clean()) {
            return last;
        }
        // Without leader epochs it recovers all.
        int n = rules.leaderEpochMax() == Integer.MAX_VALUE ? 0 : last;
        while (n > 0 && segments.get(n).baseOffset() > lastRun.recoveryPoint()) {
            n--;
        }
        return n;
    }

    private boolean isClosedWithFlushedRecords(int n) {
        return n < segments.size() - 1 && (lastRun.clean() || segments.get(n).baseOffset() < lastRun.recoveryPoint());
    }

    private void reportEmptied(SegmentFiles segment) throws IOException {
        reportLoss(segment.log(), 0, segment.baseOffset(), "the file is empty or missing, but its index has entries");
        Files.deleteIfExists(segment.offsetIndex());
        Files.delete(segment.timeIndex());
    }

    private void scanFlushed(SegmentFiles segment) throws IOException {
        var scan = SegmentScan.of(segment, rules);
        if (scan.damage().isPresent()) {
            var damage = scan.damage().get();
            reportLoss(segment.log(), damage.position(), scan.nextOffset(), damage.problem());
        }
    }

    /**
     * After a clean shutdown, the last index entries should lead to the end of the last segment. If they don't, scans
     * the whole segment.
     */
    private void checkEnd() throws IOException {
        var last = segments.getLast();
        var end = SegmentEnd.find(last, rules);
        if (end.isPresent() && end.getAsLong() >= lastRun.recoveryPoint()) {
            return;
        }
        var scan = SegmentScan.of(last, rules);
        if (scan.damage().isPresent() || scan.nextOffset() < lastRun.recoveryPoint()) {
            truncateAfter(segments.size() - 1, scan);
        } else {
            LOG.atWarn()
                    .addKeyValue("file", last.offsetIndex())
                    .log("An index does not match its segment and is rebuilt; no records are lost");
        }
        Files.deleteIfExists(last.offsetIndex());
        Files.deleteIfExists(last.timeIndex());
    }

    private void checkUnflushed() throws IOException {
        for (int n = firstToScan(); n < segments.size(); n++) {
            var scan = SegmentScan.of(segments.get(n), rules);
            boolean last = n == segments.size() - 1;
            boolean hole = rules.gapless()
                    && !last
                    && scan.nextOffset() != segments.get(n + 1).baseOffset();
            if (scan.damage().isPresent() || hole || (last && scan.nextOffset() < lastRun.recoveryPoint())) {
                truncateAfter(n, scan);
                return;
            }
        }
    }

    /** Truncates the log after the last valid batch of a scan. */
    private void truncateAfter(int n, SegmentScan scan) throws IOException {
        var segment = segments.get(n);
        var problem = scan.damage().map(BatchScanner.Damage::problem).orElse("the log ends there");
        if (scan.nextOffset() < lastRun.recoveryPoint() || lastRun.clean()) {
            reportLoss(segment.log(), scan.validBytes(), scan.nextOffset(), problem);
        }
        long bytes = segment.logBytes() - scan.validBytes();
        try (var channel = FileChannel.open(segment.log(), StandardOpenOption.WRITE)) {
            channel.truncate(scan.validBytes());
            channel.force(true);
        }
        for (var later : segments.subList(n + 1, segments.size())) {
            bytes += later.logBytes();
            Files.delete(later.log());
        }
        DurableFiles.syncDirectory(directory);
        LOG.atWarn()
                .addKeyValue("file", segment.log())
                .addKeyValue("offset", scan.nextOffset())
                .addKeyValue("position", scan.validBytes())
                .addKeyValue("bytes", bytes)
                .log(
                        "The daemon was not shut down cleanly: the log is truncated after its last valid batch. {}",
                        problem);
    }

    /** Reports lost records. Throws unless the operator has accepted the loss. */
    private void reportLoss(Path file, long position, long offset, String problem) throws IOException {
        if (!lossAccepted) {
            throw new CorruptLogException(
                    file,
                    position,
                    offset,
                    problem + ", and records before offset " + lastRun.recoveryPoint() + " had been flushed",
                    "Restore " + directory + " from a copy" + ", or create the empty file "
                            + directory.resolve(ACCEPT_LOSS_FILE) + " to start without the records from offset "
                            + offset + " on");
        }
        LOG.atError()
                .addKeyValue("file", file)
                .addKeyValue("offset", offset)
                .addKeyValue("position", position)
                .log(
                        "Flushed records are lost; the file {} in the log's directory accepts this: {}",
                        ACCEPT_LOSS_FILE,
                        problem);
    }
}
