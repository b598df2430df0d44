package io.takhin.daemon.storage.segment;

import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.port.log.RecordSlice;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.utils.Utils;

/**
 * Reads a segment, and returns only what agrees with its description. Every method throws a {@link SegmentException}
 * for damage that it meets; other blocks and batches can still be read. Not thread-safe.
 */
public final class SegmentReader implements Closeable {

    private final Segment segment;
    private final BatchScanner scanner;
    private final Index.Reader blocks;
    private final Index.Reader ended;

    /**
     * A batch whose header is verified.
     *
     * @param before the batches before it
     */
    public record Batch(Prefix before, ByteBuffer header) {

        public long position() {
            return before.bytes();
        }

        public int sizeBytes() {
            return (int) BatchFormat.sizeAt(header, 0);
        }

        public long baseOffset() {
            return header.getLong(0);
        }

        /** The offset after its last record. */
        public long endOffset() {
            return BatchFormat.endOffsetAt(header, 0);
        }
    }

    /** Receives batches in the order of their offsets. */
    @FunctionalInterface
    public interface Visitor {
        /** Returns whether to continue. */
        boolean visit(Batch batch) throws IOException;
    }

    /** Opens no file before it is needed. */
    public SegmentReader(SegmentFile file, Segment segment) {
        this.segment = segment;
        this.scanner = new BatchScanner(file, segment.sizeBytes());
        this.blocks = segment.blocks().new Reader(() -> segment.name().blocks(file.directory()), segment.baseOffset());
        this.ended =
                segment.ended().new Reader(() -> segment.name().transactions(file.directory()), segment.baseOffset());
    }

    public int blockCount() {
        return segment.blocks().size() + 1;
    }

    /** The first block that ends after an offset, or else the last one. */
    public int blockOf(long offset) throws IOException {
        return offset <= segment.baseOffset()
                ? 0
                : blocks.countBefore(entry -> Prefix.read(entry).endOffset() > offset);
    }

    /** An offset before which all records are older than a time, in ms since the epoch. */
    public long offsetBefore(long timestampMs) throws IOException {
        return before(blocks.countBefore(entry -> Prefix.read(entry).timestampMsMax() >= timestampMs))
                .endOffset();
    }

    private Prefix before(int block) throws IOException {
        if (block == 0) {
            return Prefix.empty(segment.baseOffset());
        }
        return block == blockCount() ? segment.content() : Prefix.read(blocks.get(block - 1));
    }

    /** The batches of a block. */
    public List<Batch> block(int number) throws IOException {
        var start = before(number);
        var end = before(number + 1);
        var batches = new ArrayList<Batch>();
        var read = start;
        while (read.bytes() < end.bytes() && read.bytes() - start.bytes() < Segment.BLOCK_BYTES) {
            var header = scanner.header(read.bytes());
            if (header.isEmpty()) {
                break;
            }
            batches.add(new Batch(read, header.get()));
            read = read.plus(header.get());
        }
        if (read.checksum() != end.checksum() || read.bytes() != end.bytes()) {
            throw scanner.damage(start.bytes(), start.endOffset(), end.endOffset());
        }
        return batches;
    }

    /** Visits the batches that end after an offset. Returns false if the visitor has stopped the scan. */
    public boolean forEach(long offset, Visitor visitor) throws IOException {
        for (int number = blockOf(offset); number < blockCount(); number++) {
            for (var batch : block(number)) {
                if (batch.endOffset() > offset && !visitor.visit(batch)) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Verifies the records of a batch. */
    public void verify(Batch batch) throws IOException {
        if (!scanner.isValid(batch.position(), batch.header)) {
            throw scanner.damage(batch.position(), batch.baseOffset(), batch.endOffset());
        }
    }

    /** Verifies about {@code bytes} of batches from an offset on, and returns the prefix that ends with them. */
    public Prefix verify(long offset, long bytes) throws IOException {
        int number = blockOf(offset);
        for (long left = bytes; left > 0 && number < blockCount(); number++) {
            for (var batch : block(number)) {
                if (batch.endOffset() > offset) {
                    verify(batch);
                }
                left -= batch.sizeBytes();
            }
        }
        return before(number);
    }

    /** Whether the bytes from the start of a batch to a position can be read, whatever they are. */
    public boolean reaches(Batch batch, long position) throws IOException {
        return scanner.canRead(batch.position(), position);
    }

    /** A verified copy of a batch. */
    public ByteBuffer load(Batch batch) throws IOException {
        return scanner.load(batch.position(), batch.header);
    }

    /** A part of the file, which stays readable after {@link #close}. The caller must have verified its batches. */
    public RecordSlice slice(long position, int bytes) throws IOException {
        return scanner.slice(position, bytes);
    }

    /**
     * Visits the transactions that have records before {@code endOffset} and whose marker is in this segment, at or
     * after {@code offset}. Returns whether later segments may have more such transactions.
     */
    public boolean transactions(long offset, long endOffset, Consumer<EndedTransaction> visitor) throws IOException {
        for (int n = endedBefore(offset); n < segment.ended().size(); n++) {
            var transaction = EndedTransaction.read(ended.get(n));
            if (transaction.firstOffset() < endOffset) {
                visitor.accept(transaction);
            }
            if (transaction.stableOffset() >= endOffset) {
                return false;
            }
        }
        return segment.after().stableOffset(segment.endOffset()) < endOffset;
    }

    private int endedBefore(long offset) throws IOException {
        return ended.countBefore(entry -> EndedTransaction.read(entry).markerOffset() >= offset);
    }

    /** The first batch that ends after an offset, which must be before the end offset. */
    public Batch batchAt(long offset) throws IOException {
        return block(blockOf(offset)).stream()
                .filter(batch -> batch.endOffset() > offset)
                .findFirst()
                .orElseThrow();
    }

    /** The segment as it was before a batch was appended. */
    public Segment upTo(Batch batch) throws IOException {
        long end = batch.before.endOffset();
        int entries = blocks.countBefore(entry -> Prefix.read(entry).bytes() >= batch.position());
        var producers = new ArrayList<>(segment.after()
                .retain(producer -> producer.offset() < end)
                .byId()
                .values());
        var _ = transactions(
                end,
                end,
                later -> producers.add(new Transactions.Producer(
                        later.producerId(), later.epoch(), true, later.firstOffset(), -1, -1)));
        return new Segment(
                segment.name(),
                batch.before,
                segment.firstCrc(),
                before(entries).bytes(),
                blocks.first(entries),
                ended.first(endedBefore(end)),
                segment.before(),
                Transactions.of(producers),
                segment.times());
    }

    @Override
    public void close() throws IOException {
        Utils.closeAll(scanner, blocks, ended);
    }
}
