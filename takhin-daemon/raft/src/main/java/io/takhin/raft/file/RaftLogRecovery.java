package io.takhin.raft.file;

import io.takhin.common.file.DamagedFileException;
import io.takhin.common.file.DurableFiles;
import io.takhin.raft.LogPosition;
import io.takhin.raft.loss.RaftMeta;
import io.takhin.raft.loss.SuspectedLoss;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.apache.ratis.server.raftlog.segmented.SegmentScan;
import org.slf4j.LoggerFactory;

/**
 * Prepares the files of a replica for its start. It records a {@link SuspectedLoss} if acknowledged entries may be
 * missing, and then reduces the log to the entries that continue the snapshot; a leader sends the others again. Entries
 * whose sync it can't prove are written again. Files that it replaces stay in {@code damaged} until the next, unrelated
 * damage. After a crash it can be repeated.
 */
public final class RaftLogRecovery {

    private static final String KEPT = "damaged";

    private RaftLogRecovery() {}

    /**
     * Recovers a log that no server has open, and returns the damage that it found, for users. Reads the whole log.
     *
     * @param current the directory of the log
     * @param logId see {@link RaftMeta#logId}
     * @param snapshot the last entry of the newest intact snapshot, or {@link LogPosition#START}
     * @param snapshots the directory of the snapshots, for messages
     * @param alone whether this is the only node of its cluster
     * @throws DamagedFileException if the vote is lost, or the only node has lost its snapshot; nothing is changed
     */
    public static Optional<String> run(Path current, int logId, LogPosition snapshot, Path snapshots, boolean alone)
            throws IOException {
        var file = RaftMeta.file(current, logId);
        var meta = RaftMeta.read(current, logId);
        var log = LogAssessment.read(current, meta.logId(), snapshot, _ -> {});
        if (log.reached().term() > meta.term()) {
            throw new DamagedFileException(file.path(), "is older than the node's entries, so a vote may be lost");
        }
        if (log.lacksSnapshot() && alone) {
            // A start would truncate the partition logs, which have no other copy, to the state before the gap.
            throw new DamagedFileException(
                    snapshots,
                    "has no snapshot with entry " + (log.segments().getFirst().first() - 1) + ", and " + current
                            + " has no file with it");
        }
        file.repair()
                .ifPresent(copy -> LoggerFactory.getLogger(RaftLogRecovery.class)
                        .atWarn()
                        .addKeyValue("file", copy)
                        .log("Replaced a damaged or outdated file by its copy"));
        var damage = snapshot.index() < meta.snapshotIndex()
                ? Optional.of("the snapshot of entry " + meta.snapshotIndex() + " in " + snapshots + " is lost")
                : log.damage(current);
        if (damage.isPresent() && meta.suspectedLoss() == null) {
            DurableFiles.deleteTree(current.resolveSibling(KEPT));
        }
        if (snapshot.index() < meta.snapshotIndex()) {
            DurableFiles.createDirectories(current.resolveSibling(KEPT));
        }
        var suspectedLoss = log.suspectedLoss(meta, current);
        if (suspectedLoss.isPresent()) {
            file.write(meta.withSuspectedLoss(suspectedLoss.get()));
        }
        reduce(log, current, false);
        return damage;
    }

    /**
     * Whether a replica is the only voter of its Raft group, and either its log is suspect after damage or it has found
     * damage after {@code since}.
     */
    public static boolean isDamagedAlone(Path current, Instant since) throws IOException {
        var kept = current.resolveSibling(KEPT);
        if (!Files.exists(kept)) {
            return false;
        }
        var meta = RaftMeta.read(current);
        return meta.configurationEntry()
                        .filter(entry -> entry.getConfigurationEntry().getPeersCount() == 1)
                        .isPresent()
                && (meta.suspectedLoss() != null
                        || Files.getLastModifiedTime(kept).toInstant().isAfter(since));
    }

    /** Reduces the log to its usable entries. With {@code close}, the open segment is closed too. */
    static void reduce(LogAssessment log, Path current, boolean close) throws IOException {
        var kept = current.resolveSibling(KEPT);
        var usable = log.usable();
        boolean lost = log.reached().isAheadOf(log.end());
        if (lost) {
            DurableFiles.createDirectories(kept);
        }
        for (var segment : log.segments().reversed()) {
            if (!usable.contains(segment)) {
                if (lost || segment.isDamaged()) {
                    keep(segment.file(), kept);
                }
                DurableFiles.delete(segment.file());
            }
        }
        for (var segment : usable) {
            boolean open = segment.end() != SegmentScan.End.CLOSED;
            // The server itself truncates an incomplete write, which needs no free space.
            if (segment.isDamaged() || (open && (lost || close || !segment.equals(usable.getLast())))) {
                if (lost || segment.isDamaged()) {
                    keep(segment.file(), kept);
                }
                DurableFiles.replace(segment.closedFile(), segment.closedBytes());
                if (!segment.closedFile().equals(segment.file())) {
                    DurableFiles.delete(segment.file());
                }
            } else if (open && !segment.last().equals(log.mark().synced())) {
                // Only the log mark proves a sync. Later entries may be in the page cache alone, if their sync failed.
                DurableFiles.rewrite(segment.file(), 0, segment.toByte());
            }
        }
    }

    private static void keep(Path file, Path kept) throws IOException {
        DurableFiles.createDirectories(kept);
        var target = kept.resolve(file.getFileName());
        for (int n = 1; Files.exists(target); n++) {
            target = kept.resolve(file.getFileName() + "." + n);
        }
        try {
            Files.createLink(target, file);
        } catch (UnsupportedOperationException | FileSystemException e) {
            Files.copy(file, target);
            DurableFiles.syncFile(target);
        }
        DurableFiles.syncDirectory(kept);
    }
}
