package io.takhin.daemon.storage.verify;

import io.takhin.common.file.DurableFiles;
import io.takhin.daemon.core.replica.BatchHeader;
import io.takhin.daemon.port.log.ReplicaStore.Batches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.storage.internals.log.LogFileUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rewrites a closed log of which no replica is intact. It keeps the log's valid batches, fills what is damaged or
 * missing with the valid batches of other replicas, and leaves a gap in the offsets where none has any. No segment is
 * replaced before all replacements are written, so an interrupted run can be repeated.
 */
public final class LogSalvage {
    private static final Logger LOG = LoggerFactory.getLogger(LogSalvage.class);

    /** Kafka's loader deletes files with this suffix, which is that of an interrupted compaction. */
    private static final String TEMPORARY = ".cleaned";

    private final PartitionDirectory files;
    private final List<Batches> others;

    /** The segments that have a replacement. */
    private final List<Path> changed = new ArrayList<>();

    private long lostOffsets;

    /** The offset after the last batch that was written. */
    private long next;

    private LogSalvage(PartitionDirectory files, List<Batches> others) {
        this.files = files;
        this.others = others;
    }

    /**
     * Salvages the records before {@code endOffset} and removes later ones, durably on return. Indexes and everything
     * else that Kafka derives from the segments are deleted, so the log must be opened with a recovery point of 0.
     *
     * @param others each returns its first valid batches that end after an offset, or none; one that fails is skipped
     * @return the number of offsets that no replica has a valid batch for; in a compacted log, not all had a record
     */
    public static long run(PartitionDirectory found, long startOffset, long endOffset, List<Batches> others)
            throws IOException {
        var files = withSwapsCompleted(found);
        var salvage = new LogSalvage(files, others);
        var segments = new ArrayList<>(Stream.concat(files.segments().stream(), files.missingSegments().stream())
                .filter(segment -> segment.baseOffset() < endOffset)
                .sorted(Comparator.comparingLong(SegmentFiles::baseOffset))
                .toList());
        if (startOffset < endOffset
                && (segments.isEmpty() || segments.getFirst().baseOffset() > startOffset)) {
            segments.addFirst(new SegmentFiles(files.path(), startOffset));
        }
        var kept = new HashSet<Path>(Set.of(files.path().resolve(PartitionDirectory.COMPACTED_MARK)));
        for (int n = 0; n < segments.size(); n++) {
            boolean last = n == segments.size() - 1;
            long end = last ? endOffset : segments.get(n + 1).baseOffset();
            if (end > startOffset && (salvage.rewrite(segments.get(n), end, last) > 0 || n == 0)) {
                kept.add(segments.get(n).log());
            }
        }
        for (var log : salvage.changed) {
            Files.move(Path.of(log + TEMPORARY), log, StandardCopyOption.ATOMIC_MOVE);
        }
        // Last, because a repeated run would take the gaps of a marked log for the work of compaction.
        if (salvage.lostOffsets > 0) {
            DurableFiles.syncDirectory(files.path());
            PartitionDirectory.markCompacted(files.path());
        }
        for (var name : PartitionDirectory.list(files.path()).names()) {
            if (!kept.contains(files.path().resolve(name))) {
                Files.delete(files.path().resolve(name));
            }
        }
        DurableFiles.syncDirectory(files.path());
        return salvage.lostOffsets;
    }

    /** An interrupted compaction may have renamed the old segments, so that only its new one has their records. */
    private static PartitionDirectory withSwapsCompleted(PartitionDirectory files) throws IOException {
        for (var name : files.names()) {
            if (name.endsWith(LogFileUtils.LOG_FILE_SUFFIX + LogFileUtils.SWAP_FILE_SUFFIX)) {
                var log = new SegmentFiles(files.path(), LogFileUtils.offsetFromFileName(name)).log();
                if (Files.notExists(log)) {
                    Files.move(files.path().resolve(name), log, StandardCopyOption.ATOMIC_MOVE);
                }
            }
        }
        return PartitionDirectory.list(files.path());
    }

    /** Writes the replacement of a segment, with the offsets before {@code end}, and returns its size. */
    private long rewrite(SegmentFiles segment, long end, boolean last) throws IOException {
        var temporary = Path.of(segment.log() + TEMPORARY);
        next = segment.baseOffset();
        boolean emptied = segment.wasEmptied();
        long keptBytes = 0;
        try (var in = FileChannel.open(
                        segment.log(), StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
                var out = FileChannel.open(
                        temporary,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.TRUNCATE_EXISTING,
                        StandardOpenOption.WRITE)) {
            // Other gaps are the work of compaction. Filling them could bring back records that a tombstone deleted.
            boolean gapless = !files.has(PartitionDirectory.COMPACTED_MARK);
            var valid = new ValidBatches(in, next, last ? Long.MAX_VALUE : end);
            for (var batch = valid.next(); batch != null && batch.lastOffset() < end; batch = valid.next()) {
                if (gapless || valid.skipped()) {
                    fill(out, batch.baseOffset());
                }
                for (long at = batch.position(); at < batch.endPosition(); ) {
                    at += in.transferTo(at, batch.endPosition() - at, out);
                }
                keptBytes += batch.size();
                next = batch.nextOffset();
            }
            if (gapless || valid.skipped() || emptied || last) {
                fill(out, end);
            }
            out.force(true);
        }
        long bytes = Files.size(temporary);
        if (keptBytes == bytes && bytes == segment.logBytes()) {
            Files.delete(temporary);
        } else {
            changed.add(segment.log());
        }
        return bytes;
    }

    /** Appends the batches before an offset that the other replicas have, and counts the offsets that none has. */
    private void fill(FileChannel out, long end) throws IOException {
        while (next < end) {
            var batches = earliest();
            long before = next;
            for (var header : BatchHeader.readAll(batches.duplicate())) {
                long base = batches.getLong(header.position());
                if (base >= next && base + header.lastOffsetDelta() < end && header.isValid(batches)) {
                    DurableFiles.writeFully(out, batches.slice(header.position(), header.sizeBytes()));
                    lostOffsets += base - next;
                    next = base + header.lastOffsetDelta() + 1;
                }
            }
            if (next == before) {
                lostOffsets += end - next;
                next = end;
            }
        }
    }

    /** The batches of the replica whose valid ones resume first. */
    private ByteBuffer earliest() {
        var earliest = ByteBuffer.allocate(0);
        for (var other : others) {
            try {
                var batches = other.from(next);
                if (batches.hasRemaining() && (!earliest.hasRemaining() || batches.getLong(0) < earliest.getLong(0))) {
                    earliest = batches;
                }
            } catch (IOException e) {
                LOG.atWarn()
                        .addKeyValue("directory", files.path())
                        .addKeyValue("offset", next)
                        .addKeyValue("reason", e.getMessage())
                        .log("A log is salvaged without the records of another replica");
            }
        }
        return earliest;
    }
}
