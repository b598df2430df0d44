package io.takhin.daemon.cluster.apply;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection.Reason;
import io.takhin.daemon.core.replica.AppendOrigin;
import io.takhin.daemon.core.replica.BatchHeader;
import io.takhin.daemon.port.log.ActiveProducer;
import io.takhin.daemon.port.log.OffsetAt;
import io.takhin.daemon.port.log.OffsetQuery;
import io.takhin.daemon.port.log.ReadRequest;
import io.takhin.daemon.port.log.ReadResult;
import io.takhin.daemon.port.log.RecordSlice;
import io.takhin.daemon.port.log.ReplicaLog;
import io.takhin.daemon.storage.log.LeaderEpochs;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.List;

/** A partition's log as one process has it open. After a failure it takes no more, as the contract allows. */
final class SimulatedLog implements ReplicaLog {

    /** How many batches a read returns at most; half of the one after follows. */
    private static final int BATCHES_READ = 3;

    /** Logs claim to be this much larger than they are, so that their sizes matter for the placement. */
    private static final long SIZE_FACTOR = 4096;

    private final SimulatedDisk.Mount disk;

    private final PartitionId id;
    private final SimulatedFile file;
    private boolean failed;

    SimulatedLog(SimulatedDisk.Mount disk, PartitionId id, SimulatedFile file) {

        this.disk = disk;
        this.id = id;
        this.file = file;
    }

    private interface Change {
        void run() throws IOException;
    }

    private void change(Change change) throws IOException {
        if (failed) {
            throw new IOException("the log of " + id + " failed before");
        }
        failed = true;
        disk.access();
        change.run();
        failed = false;
    }

    @Override
    public void appendCommitted(ByteBuffer stamped) throws IOException {
        change(() -> {
            for (var header : BatchHeader.readAll(stamped)) {
                disk.write();
                long base = stamped.getLong(header.position());
                if (base < file.end()) {
                    throw new IOException("offset " + base + " is before the end of " + id + ", " + file.end());
                }
                var bytes = new byte[header.sizeBytes()];
                stamped.get(header.position(), bytes);
                disk.observer().written(id, header, base, bytes);
                file.append(new SimulatedFile.Batch(base, base + header.lastOffsetDelta(), bytes));
            }
        });
    }

    @Override
    public void trimTo(long startOffset) throws IOException {
        if (startOffset > file.start()) {
            change(() -> {
                if (startOffset > file.end()) {
                    throw new IOException("offset " + startOffset + " is after the end of " + id + ", " + file.end());
                }
                file.trim(startOffset, disk.random().nextBoolean());
            });
        }
    }

    @Override
    public void revertTo(long endOffset) throws IOException {
        change(() -> {
            truncating(endOffset);
            if (endOffset < file.start()) {
                file.restart(endOffset);
            } else if (endOffset < file.end()) {
                file.truncate(endOffset);
            }
        });
    }

    @Override
    public void skipTo(long offset) throws IOException {
        change(() -> file.skip(offset));
    }

    @Override
    public void resetTo(long offset) throws IOException {
        change(() -> {
            truncating(0);
            file.restart(offset);
        });
    }

    private void truncating(long offset) {
        disk.trash()
                .ifPresent(trash -> trash.truncated(
                        id,
                        file.batches().stream()
                                .filter(batch -> batch.last() >= offset)
                                .toList()));
    }

    @Override
    public void flush() throws IOException {
        change(() -> {
            if (disk.bug() != PlantedBug.FLUSH_WITHOUT_SYNC) {
                file.sync();
            }
        });
    }

    @Override
    public Outcome<ReadResult> read(ReadRequest request) throws IOException {
        disk.access();
        if (request.offset() < file.start() || request.offset() > file.end()) {
            return Outcome.reject(
                    Reason.OFFSET_OUT_OF_RANGE,
                    "offset " + request.offset() + " is not in " + file.start() + " to " + file.end());
        }
        var from = file.batches().stream()
                .filter(batch -> batch.last() >= request.offset())
                .skip(disk.bug() == PlantedBug.COPY_WITH_A_GAP ? 1 : 0)
                .limit(BATCHES_READ + 1L)
                .toList();
        var bytes = new ByteArrayOutputStream();
        for (var batch : from) {
            int size = bytes.size() > 0 && from.size() > BATCHES_READ && batch.equals(from.getLast())
                    ? batch.bytes().length / 2
                    : batch.bytes().length;
            bytes.write(batch.bytes(), 0, size);
        }
        return Outcome.done(
                new ReadResult(new Slice(bytes.toByteArray()), file.start(), file.end(), file.end(), List.of()));
    }

    /** What was read. */
    private record Slice(byte[] bytes) implements RecordSlice {
        @Override
        public int sizeBytes() {
            return bytes.length;
        }

        @Override
        public long transferTo(WritableByteChannel target, long position, int count) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void read(ByteBuffer target, int position) {
            target.put(bytes, position, Math.min(target.remaining(), bytes.length - position));
        }
    }

    SimulatedFile file() {
        return file;
    }

    @Override
    public PartitionId id() {
        return id;
    }

    @Override
    public long startOffset() {
        return file.start();
    }

    @Override
    public long endOffset() {
        return file.end();
    }

    @Override
    public long highWatermark() {
        return file.end();
    }

    @Override
    public long lastStableOffset() {
        return file.end();
    }

    @Override
    public boolean isCompacted() {
        return false;
    }

    @Override
    public Outcome<Validated> validate(ByteBuffer batches, AppendOrigin origin) {
        return Outcome.done(new Validated(batches, origin, -1));
    }

    @Override
    public long retentionPoint(long nowMs) {
        return file.start();
    }

    @Override
    public void appendHidden(ByteBuffer stamped) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void advanceHighWatermark(long offset) {
        throw new UnsupportedOperationException();
    }

    @Override
    public OffsetAt offsetAt(OffsetQuery query) {
        var epochs = new LeaderEpochs(List.of());
        for (var batch : file.batches()) {
            epochs = epochs.plus(ByteBuffer.wrap(batch.bytes()));
        }
        return switch (query) {
            case OffsetQuery.Latest _ -> new OffsetAt(file.end(), -1, epochs.at(file.end()));
            case OffsetQuery.EndOfEpoch(var epoch) -> epochs.endOf(epoch, file.end());
            default -> throw new UnsupportedOperationException();
        };
    }

    @Override
    public List<ActiveProducer> producers() {
        return List.of();
    }

    @Override
    public long sizeBytes() {
        return SIZE_FACTOR * file.bytes();
    }
}
