package io.takhin.daemon.storage.repair;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.port.log.DamagedLogException;
import io.takhin.daemon.storage.log.LogFiles;
import io.takhin.daemon.storage.log.Manifest;
import io.takhin.daemon.storage.log.ManifestFile;
import io.takhin.daemon.storage.log.Trash;
import io.takhin.daemon.storage.segment.BatchScanner;
import io.takhin.daemon.storage.segment.SegmentName;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.utils.Time;

/**
 * Reads the valid batches in the directory of a log that no store has open, including those after its manifest. The
 * manifest may be missing. Changes nothing; not thread-safe.
 */
public final class KeptLog implements Closeable {

    private final LogFiles files;
    private final Manifest manifest;
    private final List<SegmentName> segments;
    private final UnverifiedBatches batches;
    private final List<String> problems = new ArrayList<>();
    private Optional<ByteBuffer> head = Optional.empty();
    private long headEnd;
    private long unreadBytes;

    /** Opens a directory, whichever partition its manifest names. */
    public KeptLog(Path directory) throws IOException {
        var id = ManifestFile.partitionIn(directory).orElse(new PartitionId(new TopicId(0, 0), 0));
        this.files = new LogFiles(id, directory, new Trash(directory, Time.SYSTEM), _ -> {});
        var stored = Manifest.EMPTY;
        try {
            stored = files.manifest().read().orElse(stored);
        } catch (DamagedLogException e) {
            problems.add(String.valueOf(e.getMessage()));
        }
        this.manifest = OwnFiles.unlessSuperseded(files, stored);
        this.segments = OwnFiles.list(files, manifest).stream()
                .filter(name -> manifest.names(name) || name.baseOffset() >= manifest.endOffset())
                .toList();
        for (var name : segments) {
            // Open each file first: the search for valid batches would mistake a file that can't be opened for damage.
            try (var file = FileChannel.open(name.log(directory))) {
                unreadBytes += file.size();
            }
        }
        this.batches = new UnverifiedBatches(files, Manifest.EMPTY, segments);
    }

    public Path directory() {
        return files.directory();
    }

    /** The first offset that was not deleted, 0 if that is unknown. */
    public long startOffset() {
        return manifest.startOffset();
    }

    /** Whether offsets without a record are expected, as after compaction. */
    public boolean mayHaveGaps() {
        return manifest.hasGaps() || segments.stream().anyMatch(name -> name.version() > 0);
    }

    /** The first batch that ends after an offset. The offsets of the calls must not decrease. */
    public Optional<ByteBuffer> after(long offset) throws IOException {
        while (headEnd <= offset) {
            head = batches.after(headEnd);
            headEnd = head.map(batch -> BatchFormat.endOffsetAt(batch, 0)).orElse(Long.MAX_VALUE);
            unreadBytes -= head.map(ByteBuffer::limit).orElse(0);
        }
        return head;
    }

    /** The number of bytes that are in no valid batch, once all batches were read. */
    public long unreadBytes() {
        return unreadBytes;
    }

    /** Reads the segments that the manifest names, and returns what differs from it. */
    public List<String> verify() throws IOException {
        var found = new ArrayList<>(problems);
        for (var segment : manifest.segments()) {
            try (var scanner = new BatchScanner(files.file(segment.name()), segment.sizeBytes())) {
                if (!IntactBatches.unlessDamaged(() -> scanner.hasExactly(segment))
                        .orElse(false)) {
                    found.add(segment.name().log(directory()) + ", with offsets " + segment.baseOffset() + " to "
                            + (segment.endOffset() - 1) + ", is damaged or missing");
                }
            }
        }
        return found;
    }

    @Override
    public void close() throws IOException {
        batches.close();
    }
}
