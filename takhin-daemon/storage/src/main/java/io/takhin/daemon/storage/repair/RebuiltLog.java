package io.takhin.daemon.storage.repair;

import io.takhin.common.file.DurableFiles;
import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.storage.log.Commit;
import io.takhin.daemon.storage.log.LeaderEpochs;
import io.takhin.daemon.storage.log.LogFiles;
import io.takhin.daemon.storage.log.Manifest;
import io.takhin.daemon.storage.segment.BatchBytes;
import io.takhin.daemon.storage.segment.Segment;
import io.takhin.daemon.storage.segment.SegmentName;
import io.takhin.daemon.storage.segment.SegmentWriter;
import io.takhin.daemon.storage.segment.Transactions;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.PVector;
import org.pcollections.TreePVector;

/**
 * The segments of a log that is being rebuilt: old ones that are kept, and new ones. In a dry run it follows offsets
 * and transactions without writing. One commit replaces the manifest, so an interrupted rebuild has changed nothing.
 * Nothing else may change the log meanwhile. Closing it before {@link #install} deletes the new files. Not thread-safe.
 */
final class RebuiltLog implements Closeable {

    /** The base offset in the name of the file that marks an unfinished rebuild. No log reaches this offset. */
    private static final long UNFINISHED_OFFSET = 8_000_000_000_000_000_000L;

    private final LogFiles files;
    private final Manifest old;
    private final long startOffset;
    private final int version;
    private final RebuildTarget target;
    private final List<SegmentName> written = new ArrayList<>();
    private PVector<Segment> segments = TreePVector.empty();
    private LeaderEpochs epochs;

    private Transactions transactions = Transactions.NONE;
    private @Nullable SegmentWriter writer;
    private long endOffset;

    private boolean hasRecords;

    /** The end of the last gap in the new segments. */
    private long gapsEnd;

    RebuiltLog(LogFiles files, Manifest old, RebuildTarget target) throws IOException {
        this.files = files;
        this.old = old;
        this.startOffset = Math.clamp(
                old.startOffset(),
                target.offsets().startOffset(),
                target.offsets().endOffset());
        this.version = 1
                + Stream.concat(
                                files.list().stream().filter(name -> Files.exists(name.log(files.directory()))),
                                old.segments().stream().map(Segment::name))
                        .mapToInt(SegmentName::version)
                        .max()
                        .orElse(0);
        this.target = target;
        this.epochs = old.epochs();

        this.endOffset = startOffset;
    }

    /**
     * The name of an empty file that exists while a rebuild writes segments of a version. If the manifest is lost,
     * nothing else shows that these segments were never committed.
     */
    static SegmentName unfinishedMark(int version) {
        return new SegmentName(UNFINISHED_OFFSET, version);
    }

    /** The file of the {@link #unfinishedMark}, which is deleted when the result is committed. */
    private Path unfinished() {
        return unfinishedMark(version).log(files.directory());
    }

    long startOffset() {
        return startOffset;
    }

    long endOffset() {
        return endOffset;
    }

    /** Whether it has any batch but fillers. */
    boolean hasRecords() {
        return hasRecords;
    }

    /** The segments of the old log that have offsets of the target. */
    List<Segment> oldSegments() {
        long end = target.offsets().endOffset();
        return old.segments().stream()
                .filter(segment -> Math.max(segment.baseOffset(), startOffset) < Math.min(segment.endOffset(), end))
                .toList();
    }

    /** Whether a batch can be the next one, and ends by an offset. */
    boolean fits(ByteBuffer batch, long endOffsetMax) {
        return (batch.getLong(0) >= endOffset || endOffset == startOffset)
                && BatchFormat.endOffsetAt(batch, 0) <= endOffsetMax;
    }

    Transactions transactions() {
        return transactions;
    }

    /** The leader epoch of the next batch, as far as it is known. */
    int epochAt(long offset) {
        return Math.max(0, epochs.at(offset));
    }

    /** Whether a segment of the old log is intact, lies within the target, and agrees with the transactions so far. */
    boolean mayKeep(Segment segment) throws IOException {
        requireWanted();
        // Its transaction index must know all transactions that are open before it.
        boolean continues = transactions.open().values().stream().allMatch(producer -> {
            var known = segment.before().byId().get(producer.id());
            return known != null && known.offset() <= producer.offset();
        });
        // It must not keep a transaction open whose records are all gone, because replicas keep different segments.
        boolean revives = segment.baseOffset() > startOffset
                && segment.before().open().size() > transactions.open().size();
        return continues
                && !revives
                && segment.endOffset() <= target.offsets().endOffset()
                && IntactBatches.areAll(files, segment);
    }

    /** Continues with a segment of the old log. */
    void keep(Segment segment) throws IOException {
        endSegment(segment.baseOffset());
        segments = segments.plus(segment);
        transactions = segment.after();
        hasRecords = true;
        endOffset = segment.endOffset();
    }

    /** Appends a batch. Only the first one may begin before the end offset. */
    void append(ByteBuffer batch) throws IOException {
        requireWanted();
        if (writer != null && writer.segment().sizeBytes() + batch.limit() > target.segmentBytes()) {
            endSegment(endOffset);
        }
        if (!target.dryRun()) {
            if (writer == null) {
                if (written.isEmpty()) {
                    files.createDirectory();
                    Files.write(unfinished(), new byte[0]);
                    DurableFiles.syncDirectory(files.directory());
                }
                written.add(new SegmentName(Math.min(endOffset, batch.getLong(0)), version));
                writer = new SegmentWriter(
                        files.directory(), Segment.empty(written.getLast(), transactions, target.nowMs()));
            }
            writer.append(batch);
        }

        hasRecords |= !BatchBytes.isFiller(batch);
        if (BatchBytes.leavesGap(endOffset, batch)) {
            gapsEnd = BatchFormat.endOffsetAt(batch, 0);
        }
        epochs = batch.getLong(0) < old.endOffset() ? epochs : epochs.plus(batch);
        transactions = transactions.plus(batch);
        endOffset = BatchFormat.endOffsetAt(batch, 0);
    }

    /** Leaves a gap in place of a batch. */
    void skip(ByteBuffer batch) throws IOException {
        append(BatchBytes.endOfGap(BatchFormat.endOffsetAt(batch, 0), batch.getInt(BatchFormat.LEADER_EPOCH)));
    }

    /** Leaves a gap up to an offset. */
    void skipTo(long offset) throws IOException {
        if (endOffset < offset) {
            append(BatchBytes.endOfGap(offset, epochAt(offset - 1)));
        }
    }

    /** Ends the new segment, if there is one, with a gap up to an offset. */
    void endSegment(long offset) throws IOException {
        skipTo(offset);
        if (writer != null) {
            segments = segments.plus(writer.finish());
            writer.close();
            writer = null;
        }
    }

    /**
     * Replaces the old log durably, unless this is a dry run. Compaction begins again, because other replicas may have
     * kept older records.
     *
     * @param keepsOld whether the trash keeps the replaced segments
     */
    void install(boolean keepsOld) throws IOException {
        if (target.dryRun()) {
            return;
        }
        requireWanted();
        written.clear();
        long content = 0;
        for (var segment : segments) {
            content = 31 * content + segment.content().checksum();
        }
        var expirations = old.expirations().rewritten(gapsEnd, content);
        var rebuilt = new Manifest(
                        old.owner(),
                        0,
                        segments,
                        epochs.before(endOffset),
                        0,
                        old.hasGaps() || gapsEnd > 0,
                        expirations)
                .startingAt(startOffset);
        var replaced =
                files.list().stream().filter(name -> !rebuilt.names(name)).toList();
        for (var name : replaced) {
            // Keep the copy before the commit: after a crash, the next start would discard the replaced files.
            var file = name.log(files.directory());
            if (keepsOld && Files.isRegularFile(file) && Files.size(file) > 0) {
                files.trash().keepCopy(file, "a salvage replaces the segment");
            }
        }
        new Commit(files, null, rebuilt).run();
        DurableFiles.delete(unfinished());
        for (var name : replaced) {
            files.discard(name, 0);
        }
        DurableFiles.syncDirectory(files.directory());
    }

    private void requireWanted() throws IOException {
        if (target.cancelled().getAsBoolean()) {
            throw new ClosedChannelException();
        }
    }

    @Override
    public void close() throws IOException {
        if (writer != null) {
            writer.close();
        }
        for (var name : written) {
            files.discard(name, 0);
        }
        if (!written.isEmpty()) {
            // The mark is needed for as long as a power loss can bring the discarded segments back.
            DurableFiles.syncDirectory(files.directory());
            DurableFiles.delete(unfinished());
        }
    }
}
