package io.takhin.daemon.storage.log;

import io.takhin.common.file.DurableFiles;
import io.takhin.daemon.storage.segment.Index;
import io.takhin.daemon.storage.segment.Segment;
import io.takhin.daemon.storage.segment.SegmentException;
import io.takhin.daemon.storage.segment.Transactions;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the manifest of a log on disk. A power loss at any point leaves the old or the new manifest, with all the
 * bytes that it names. The steps are separate so that many logs can share their syncs:
 *
 * <pre>
 * write      the new manifest under a temporary name
 * syncFiles  that file, the segments and indexes that have changed, and the names of new ones
 * rename     the new manifest over the old one
 * syncName   the directory; only then may files be removed that the old manifest names
 * </pre>
 *
 * @param stored the manifest on disk; null if there may be none
 */
public record Commit(LogFiles files, @Nullable Manifest stored, Manifest next) {

    /** Runs all steps. */
    public void run() throws IOException {
        write();
        syncFiles();
        rename();
        syncName();
    }

    void write() throws IOException {
        // On a full disk, the indexes of trimmed segments make room for the manifest that frees their records.
        if (stored != null) {
            for (var trimmed : stored.segments().subList(0, stored.indexOf(next.startOffset()))) {
                if (!next.names(trimmed.name())) {
                    trimmed.name().deleteIndexes(files.directory());
                }
            }
        }
        files.createDirectory();
        Files.write(files.manifest().temporary(), files.manifest().toBytes(next));
    }

    void syncFiles() throws IOException {
        var directory = files.directory();
        for (var segment : next.segments()) {
            var before = before(segment);
            syncIndex(segment.name().blocks(directory), before.blocks(), segment.blocks());
            syncIndex(segment.name().transactions(directory), before.ended(), segment.ended());
        }
        DurableFiles.syncFile(files.manifest().temporary());
        syncRecords();
    }

    /** Syncs the batches that the stored manifest does not have, and the names of their files. */
    void syncRecords() throws IOException {
        boolean hasNewFiles = false;
        for (var segment : next.segments()) {
            long syncedBytes = before(segment).sizeBytes();
            hasNewFiles |= syncedBytes == 0;
            if (segment.sizeBytes() > syncedBytes) {
                sync(segment);
            }
        }
        if (hasNewFiles) {
            syncName();
        }
        for (var parent : stored == null ? files.parents() : List.<Path>of()) {
            DurableFiles.syncDirectory(parent);
        }
    }

    private Segment before(Segment segment) {
        return stored != null && stored.names(segment.name())
                ? stored.segment(segment.baseOffset()).orElseThrow()
                : Segment.empty(segment.name(), Transactions.NONE, 0);
    }

    /**
     * Damage fails only the commit that finds it. Later commits succeed, so that a log without another replica stays
     * usable.
     */
    private void sync(Segment segment) throws IOException {
        var file = files.file(segment.name());
        try {
            var _ = file.requireSize(segment.sizeBytes());
        } catch (SegmentException e) {
            if (files.damaged(e)) {
                throw e;
            }
            return;
        }
        try (var channel = FileChannel.open(file.path(), StandardOpenOption.WRITE)) {
            channel.force(false);
        }
    }

    /**
     * Syncs an index file that has grown. The index could be rebuilt instead, but that would read whole segments after
     * each power loss.
     */
    private static void syncIndex(Path file, Index before, Index after) throws IOException {
        if (after.stored() > before.stored() && Files.isRegularFile(file)) {
            DurableFiles.syncFile(file);
        }
    }

    void rename() throws IOException {
        Files.move(
                files.manifest().temporary(),
                files.manifest().path(),
                StandardCopyOption.ATOMIC_MOVE,
                StandardCopyOption.REPLACE_EXISTING);
    }

    void syncName() throws IOException {
        DurableFiles.syncDirectory(files.directory());
    }
}
