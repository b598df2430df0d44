package io.takhin.daemon.storage.segment;

import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.storage.internals.epoch.LeaderEpochFileCache;
import org.apache.kafka.storage.internals.log.AbstractIndex;
import org.apache.kafka.storage.internals.log.FetchDataInfo;
import org.apache.kafka.storage.internals.log.LazyIndex;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.OffsetIndex;
import org.apache.kafka.storage.internals.log.OffsetPosition;
import org.apache.kafka.storage.internals.log.ProducerStateManager;
import org.apache.kafka.storage.internals.log.RollParams;
import org.apache.kafka.storage.internals.log.TimeIndex;
import org.apache.kafka.storage.internals.log.TransactionIndex;
import org.jspecify.annotations.Nullable;

/**
 * A segment that can {@link #release} its file descriptor and the mappings of its indexes. The next access opens them
 * again. Kafka keeps both until the process exits, so the system's limits for files and mappings would limit the number
 * of segments.
 *
 * <p>Reads may run at any time. Appends and other users of the indexes must not run concurrently with {@link #release}.
 */
public final class ReleasableSegment extends LogSegment {

    private static final MethodHandle RECORDS = constructor();
    private static final int OFFSET_ENTRY_BYTES = 8;
    private static final int TIME_ENTRY_BYTES = 12;

    /** A smaller segment is not rolled by time until it is {@link #YOUNG_MS} old. */
    private static final int SMALL_BYTES = 1 << 20;

    private static final long YOUNG_MS = 60_000;

    private final ReleasableChannel channel;
    private final int indexBytesMax;
    private final BooleanSupplier recovering;
    private final Time time;
    private final long createdMs;
    private @Nullable OffsetIndex offsets;
    private @Nullable TimeIndex times;

    /** The largest timestamp while the time index is not mapped; empty if not read since. */
    private OptionalLong largestMs = OptionalLong.empty();

    /** Reads in progress. */
    private int readers;

    /** Whether it was used since the last {@link #releaseIfIdle}. */
    private boolean used = true;

    private ReleasableSegment(
            LogSegment segment,
            FileRecords records,
            ReleasableChannel channel,
            LogConfig config,
            Time time,
            BooleanSupplier recovering)
            throws IOException {
        super(
                records,
                // Used only for their file names. This class has its own indexes.
                LazyIndex.forOffset(segment.offsetIndexFile(), segment.baseOffset(), config.maxIndexSize),
                LazyIndex.forTime(segment.timeIndexFile(), segment.baseOffset(), config.maxIndexSize),
                new TransactionIndex(segment.baseOffset(), segment.txnIndex().file()),
                segment.baseOffset(),
                config.indexInterval,
                segment.rollJitterMs(),
                time);
        this.channel = channel;
        this.indexBytesMax = config.maxIndexSize;
        this.recovering = recovering;
        this.time = time;
        this.createdMs = records.sizeInBytes() == 0 ? time.milliseconds() : createdMs(records.file(), time);
    }

    /** The age of a segment must not start again when its log is reopened, or it might never be rolled. */
    private static long createdMs(File file, Time time) throws IOException {
        var attributes = Files.readAttributes(file.toPath(), BasicFileAttributes.class);
        return Math.min(attributes.creationTime().toMillis(), time.milliseconds());
    }

    /**
     * Replaces another segment and takes over its open file. Readers of the old segment must finish before this one is
     * first released as idle.
     *
     * @param recovering whether the log is being recovered
     */
    static ReleasableSegment of(LogSegment segment, LogConfig config, Time time, BooleanSupplier recovering)
            throws IOException {
        var file = segment.log().file();
        var channel = new ReleasableChannel(file, segment.log().channel());
        segment.txnIndex().close();
        var records = records(file, channel, segment.log().sizeInBytes());
        channel.setFileName(records::file);
        return new ReleasableSegment(segment, records, channel, config, time, recovering);
    }

    /** Kafka has no public constructor that accepts a channel. */
    private static MethodHandle constructor() {
        try {
            return MethodHandles.privateLookupIn(FileRecords.class, MethodHandles.lookup())
                    .findConstructor(
                            FileRecords.class,
                            MethodType.methodType(void.class, File.class, FileChannel.class, int.class));
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    /** The size is passed because a preallocated file is longer than its records. */
    private static FileRecords records(File file, ReleasableChannel channel, int sizeBytes) throws IOException {
        try {
            return (FileRecords) RECORDS.invokeExact(file, (FileChannel) channel, sizeBytes);
        } catch (IOException | RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * As in Kafka, but postpones a roll by segment.ms while the segment is small and young. That time is measured in
     * timestamps of records, which clients choose: each batch could begin a segment, and each costs files and memory.
     */
    @Override
    public boolean shouldRoll(RollParams params) throws IOException {
        boolean isPostponed = size() < SMALL_BYTES && time.milliseconds() - createdMs < YOUNG_MS;
        return super.shouldRoll(
                isPostponed
                        ? new RollParams(
                                Long.MAX_VALUE,
                                params.maxSegmentBytes(),
                                params.maxTimestampInMessages(),
                                params.maxOffsetInMessages(),
                                params.messagesSize(),
                                params.now())
                        : params);
    }

    /**
     * Keeps the indexes of a segment mapped until the result is closed. Required for index lookups, except in threads
     * that exclude {@link #release}.
     */
    public static Hold hold(LogSegment segment) {
        if (segment instanceof ReleasableSegment releasable) {
            releasable.enter();
            return releasable::leave;
        }
        return () -> {};
    }

    /** Releases the indexes when closed. */
    @FunctionalInterface
    public interface Hold extends AutoCloseable {
        @Override
        void close();
    }

    /** Releases a flushed segment, unless the segment was used since the last call. */
    synchronized void releaseIfIdle() throws IOException {
        if (!used) {
            release(true);
        }
        used = false;
    }

    /**
     * Closes the file and unmaps the indexes, unless a read is in progress. Only reads may run concurrently.
     *
     * @param flushed whether all records are flushed; otherwise the next flush opens the files again
     */
    synchronized void release(boolean flushed) throws IOException {
        if (readers > 0) {
            return;
        }
        closeIndexes();
        channel.release(flushed);
    }

    /** Unmaps the indexes, and leaves their files as the next mapping expects them: without unused space. */
    private void closeIndexes() throws IOException {
        if (times != null) {
            // The last entry of the time index must have the largest timestamp.
            var largest = readMaxTimestampAndOffsetSoFar();
            if (largest.timestamp() > times.lastEntry().timestamp()) {
                allocateNextEntry(times, TIME_ENTRY_BYTES);
            }
            times.maybeAppend(largest.timestamp(), largest.offset(), true);
            times.trimToValidSize();
            times.close();
            times = null;
        }
        if (offsets != null) {
            offsets.trimToValidSize();
            offsets.close();
            offsets = null;
        }
    }

    /**
     * Fails with an exception on a full disk. A write through the mapping would fail with an InternalError instead, and
     * leave the index at a position where it rejects all later entries.
     */
    private static void allocateNextEntry(AbstractIndex index, int entryBytes) throws IOException {
        try (var file = new RandomAccessFile(index.file(), "rw")) {
            file.seek(index.sizeInBytes());
            file.write(new byte[entryBytes]);
        }
    }

    private synchronized void enter() {
        readers++;
        used = true;
    }

    private synchronized void leave() {
        readers--;
    }

    @Override
    public synchronized OffsetIndex offsetIndex() throws IOException {
        used = true;
        var index = offsets == null ? new OffsetIndex(offsetIndexFile(), baseOffset(), indexBytesMax, true) : offsets;
        offsets = index;
        return index;
    }

    @Override
    public synchronized TimeIndex timeIndex() throws IOException {
        used = true;
        var index = times == null ? new TimeIndex(timeIndexFile(), baseOffset(), indexBytesMax, true) : times;
        times = index;
        largestMs = OptionalLong.empty();
        return index;
    }

    /** If the time index is not mapped, reads its last entry from the file. */
    @Override
    public synchronized long maxTimestampSoFar() throws IOException {
        if (times != null) {
            return super.maxTimestampSoFar();
        }
        if (largestMs.isEmpty()) {
            largestMs = OptionalLong.of(lastTimestamp(timeIndexFile()));
        }
        return largestMs.getAsLong();
    }

    /** An entry has a timestamp (8 bytes) and an offset (4 bytes). A new segment has no index yet. */
    private static long lastTimestamp(File timeIndex) throws IOException {
        try (var file = FileChannel.open(timeIndex.toPath(), StandardOpenOption.READ)) {
            long entries = file.size() / TIME_ENTRY_BYTES;
            var entry = ByteBuffer.allocate(Long.BYTES);
            return entries > 0 && file.read(entry, (entries - 1) * TIME_ENTRY_BYTES) == Long.BYTES
                    ? entry.getLong(0)
                    : -1;
        } catch (NoSuchFileException e) {
            return -1;
        }
    }

    /** Maps the time index first, because release and close write its last entry. */
    @Override
    public void append(long largestOffset, MemoryRecords records) throws IOException {
        timeIndex();
        try {
            super.append(largestOffset, records);
        } catch (InternalError e) {
            throw withCause(e);
        }
    }

    @Override
    public void onBecomeInactiveSegment() throws IOException {
        try {
            super.onBecomeInactiveSegment();
        } catch (InternalError e) {
            throw withCause(e);
        }
    }

    /**
     * Finds out why a write through the mapping of an index has failed, by repeating it through the file. Throws that
     * error, such as a full disk, so that only this log fails and not the process. Otherwise returns the fault.
     */
    private InternalError withCause(InternalError fault) throws IOException {
        allocateNextEntry(offsetIndex(), OFFSET_ENTRY_BYTES);
        allocateNextEntry(timeIndex(), TIME_ENTRY_BYTES);
        return fault;
    }

    @Override
    public FetchDataInfo read(long startOffset, int maxSize, Optional<Long> maxPosition, boolean minOneMessage)
            throws IOException {
        try (var _ = hold(this)) {
            return super.read(startOffset, maxSize, maxPosition, minOneMessage);
        }
    }

    /** As in Kafka, but without the filter of {@link #read(long, int, long)}. */
    @Override
    public FetchDataInfo read(long startOffset, int maxSize) throws IOException {
        return read(startOffset, maxSize, Optional.of((long) size()), false);
    }

    /**
     * Reads only the batches of transactions. Kafka calls this to rebuild the state of producers, as after a
     * truncation, and holds every producer of the result in memory at once.
     */
    @Override
    public @Nullable FetchDataInfo read(long startOffset, int maxSize, long maxPosition) throws IOException {
        var all = super.read(startOffset, maxSize, maxPosition);
        return all == null ? null : new FetchDataInfo(all.fetchOffsetMetadata, new TransactionalBatches(all.records));
    }

    @Override
    public int recover(ProducerStateManager producers, LeaderEpochFileCache epochs) throws IOException {
        var directory = Objects.requireNonNull(log().file().getParentFile());
        return super.recover(new TransactionalProducers(producers, directory, time), epochs);
    }

    @Override
    public OptionalLong fetchUpperBoundOffset(OffsetPosition start, int fetchSize) throws IOException {
        try (var _ = hold(this)) {
            return super.fetchUpperBoundOffset(start, fetchSize);
        }
    }

    /**
     * Fails while the log is being recovered. Kafka removes all records of a segment if it can't write the segment's
     * indexes or the state of producers, for example because the disk is full.
     */
    @Override
    public int truncateTo(long offset) throws IOException {
        if (recovering.getAsBoolean()) {
            throw new IOException("can't recover " + log().file()
                    + ": an index or a producer snapshot beside it can't be written; its records are unchanged");
        }
        return super.truncateTo(offset);
    }

    /**
     * Does nothing. Kafka makes space in the indexes of the last segment when it has loaded a log, which takes several
     * mappings for each log. Appends make space on demand.
     */
    @Override
    public void resizeIndexes(int bytes) {
        // See above.
    }

    @Override
    public void deleteIfExists() throws IOException {
        closeFiles();
        super.deleteIfExists();
    }

    /** Flushes the records, trims all files and closes them. Kafka's own method only closes them. */
    @Override
    public synchronized void close() throws IOException {
        try {
            if (channel.isOpen()) {
                closeIndexes();
                log().flush();
                log().trim();
            }
        } finally {
            closeFiles();
        }
    }

    /** See {@link ReleasableChannel#stayReadable}. */
    void stayReadable() throws IOException {
        channel.stayReadable();
    }

    /** Closes all files without flushing. */
    synchronized void closeFiles() throws IOException {
        Utils.closeAll(offsets, times, log(), txnIndex());
    }
}
