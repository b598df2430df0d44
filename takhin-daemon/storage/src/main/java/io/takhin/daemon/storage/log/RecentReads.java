package io.takhin.daemon.storage.log;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.ReadRequest;
import io.takhin.daemon.port.log.ReadResult;
import io.takhin.daemon.storage.segment.Segment;
import io.takhin.daemon.storage.segment.SegmentName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies a large read once for all readers that request it at about the same time, and verifies the next range for a
 * sequential reader while that reader handles the current range. Holds positions, not records: those stay in the page
 * cache. Shared by all logs of a store. Thread-safe.
 *
 * <p>The invariant: a result equals that of {@link LogView#read} at the time of the call, and its batches were verified
 * within {@link #LIFETIME} and after the last change of their file. An append counts as a change, because it hides an
 * earlier overwrite in the file's attributes.
 */
public final class RecentReads {

    private static final Logger LOG = LoggerFactory.getLogger(RecentReads.class);

    /** Short enough for verified pages to stay in the page cache, so that the disk can't damage them. */
    static final Duration LIFETIME = Duration.ofSeconds(1);

    /** Verifying less than this costs no more than the bookkeeping. */
    static final int BYTES_MIN = 64 << 10;

    /** Beyond this many reads within the lifetime, the oldest are verified again if they are requested. */
    private static final int READS_MAX = 4096;

    private static final int QUEUED_MAX = 256;

    private final Executor background;
    private final LongSupplier nanoTime;

    /** Oldest first. Guarded by {@code this}. */
    private final SequencedMap<Key, Read> reads = new LinkedHashMap<>();

    /** Identifies the reads that return the same batches. */
    private record Key(Log log, long removals, SegmentName segment, long offset, int bytesMax, Isolation isolation) {}

    /** A read that is expected, in progress or complete. */
    private static final class Read {
        private final long createdNanos;

        /** Whether it continues an earlier read. */
        private final boolean isSequential;

        private final AtomicBoolean started = new AtomicBoolean();

        /** Empty if the read has failed. */
        private final CompletableFuture<Optional<Verified>> result = new CompletableFuture<>();

        Read(long createdNanos, boolean isSequential) {
            this.createdNanos = createdNanos;
            this.isSequential = isSequential;
        }
    }

    /** A range, and the attributes that its file had before the verification. */
    private record Verified(VerifiedRange range, BasicFileAttributes file) {}

    /** {@code background} reads ahead. It may discard tasks, but must not throw. */
    public RecentReads(Executor background, LongSupplier nanoTime) {
        this.background = background;
        this.nanoTime = nanoTime;
    }

    /**
     * Creates threads for reading ahead, which start on demand. A reader verifies a range itself if its task is
     * discarded or still queued.
     */
    public static ExecutorService threads() {
        int count = Math.clamp(Runtime.getRuntime().availableProcessors(), 2, 32);
        var threads = new ThreadPoolExecutor(
                count,
                count,
                30,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(QUEUED_MAX),
                Thread.ofPlatform().daemon().name("takhin-read-ahead-", 0).factory(),
                new ThreadPoolExecutor.DiscardPolicy());
        threads.allowCoreThreadTimeOut(true);
        return threads;
    }

    /** Reads as {@link LogView#read} within {@link Log#read}. Waits if another thread is verifying the same batches. */
    public Outcome<ReadResult> read(Log log, ReadRequest request) throws IOException {
        return log.read(view -> {
            var key = key(log, view, request, request.offset());
            if (key.isEmpty()) {
                return view.read(request);
            }
            var read = register(key.get(), false);
            var range = (read.started.compareAndSet(false, true)
                            ? verify(view, key.get(), read)
                            : read.result.join().filter(known -> isUnchanged(view, key.get(), known)))
                    .map(Verified::range)
                    .filter(found -> isComplete(view, request, found));
            return range.isPresent() ? serve(log, view, request, read, range.get()) : view.read(request);
        });
    }

    /** The result of {@link #read} if that reads no file; otherwise empty. */
    public Optional<Outcome<ReadResult>> readAtOnce(Log log, ReadRequest request) {
        var view = log.view();
        return view.readWithoutFiles(request)
                .or(() -> key(log, view, request, request.offset())
                        .flatMap(key -> find(key)
                                .flatMap(read -> read.result
                                        .getNow(Optional.empty())
                                        .filter(known ->
                                                isComplete(view, request, known.range) && isUnchanged(view, key, known))
                                        .map(known -> serve(log, view, request, read, known.range)))));
    }

    /** The key of a read at an offset; empty if the read is small or the log has known damage. */
    private static Optional<Key> key(Log log, LogView view, ReadRequest request, long offset) {
        var manifest = view.manifest();
        if (request.bytesMax() < BYTES_MIN
                || offset < manifest.startOffset()
                || offset >= view.end(request.isolation())
                || log.files().damage().isPresent()) {
            return Optional.empty();
        }
        Segment segment = manifest.segments().get(manifest.indexOf(offset));
        return segment.bytesFrom(offset) < BYTES_MIN
                ? Optional.empty()
                : Optional.of(
                        new Key(log, log.removals(), segment.name(), offset, request.bytesMax(), request.isolation()));
    }

    /** Reads without {@code atLeastOneBatch}, so that the result suits all requests with this key. */
    private static Optional<Verified> verify(LogView view, Key key, Read read) throws IOException {
        try {
            var file = attributes(view, key);
            var range = view.verify(new ReadRequest(key.offset, key.bytesMax, false, key.isolation));
            read.result.complete(file.map(before -> new Verified(range, before)));
        } finally {
            read.result.complete(Optional.empty());
        }
        return read.result.join();
    }

    /** Whether a new read would return no further batches. */
    private static boolean isComplete(LogView view, ReadRequest request, VerifiedRange range) {
        var manifest = view.manifest();
        long segmentEnd =
                manifest.segments().get(manifest.indexOf(request.offset())).endOffset();
        long end = Math.min(segmentEnd, view.end(request.isolation()));
        return range.records().sizeBytes() > 0
                && (range.isFull() ? range.endOffset() <= end : range.endOffset() == end);
    }

    private static boolean isUnchanged(LogView view, Key key, Verified known) {
        return attributes(view, key)
                .filter(now -> Objects.equals(now.fileKey(), known.file.fileKey())
                        && now.size() == known.file.size()
                        && now.lastModifiedTime().equals(known.file.lastModifiedTime()))
                .isPresent();
    }

    private static Optional<BasicFileAttributes> attributes(LogView view, Key key) {
        try {
            return Optional.of(
                    Files.readAttributes(key.segment.log(view.files().directory()), BasicFileAttributes.class));
        } catch (IOException e) {
            // The read of the file reports the problem.
            return Optional.empty();
        }
    }

    /**
     * Returns the result, and expects the next read. Only a sequential read starts it, so nothing is read in vain for a
     * single read, or for a reader that needs longer than the lifetime for each range.
     */
    private Outcome<ReadResult> serve(Log log, LogView view, ReadRequest request, Read read, VerifiedRange range) {
        key(log, view, request, range.endOffset()).ifPresent(key -> {
            var next = register(key, true);
            if (read.isSequential && range.isFull() && !next.started.get()) {
                background.execute(() -> readAhead(key, next));
            }
        });
        return view.result(range);
    }

    private static void readAhead(Key key, Read read) {
        var view = key.log.view();
        var request = new ReadRequest(key.offset, key.bytesMax, false, key.isolation);
        if (key(key.log, view, request, key.offset).equals(Optional.of(key))
                && read.started.compareAndSet(false, true)) {
            try {
                var _ = verify(view, key, read);
            } catch (IOException e) {
                LOG.atDebug().setCause(e).log("Could not read ahead; a read of these batches reports any damage");
            }
        }
    }

    private synchronized Optional<Read> find(Key key) {
        long now = nanoTime.getAsLong();
        while (!reads.isEmpty()
                && (reads.size() > READS_MAX
                        || now - reads.firstEntry().getValue().createdNanos >= LIFETIME.toNanos())) {
            reads.pollFirstEntry();
        }
        return Optional.ofNullable(reads.get(key));
    }

    private synchronized Read register(Key key, boolean isSequential) {
        return find(key).orElseGet(() -> {
            var read = new Read(nanoTime.getAsLong(), isSequential);
            reads.put(key, read);
            return read;
        });
    }
}
