package io.takhin.daemon.direct;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.replica.AppendOrigin;
import io.takhin.daemon.core.replica.Appended;
import io.takhin.daemon.port.log.ActiveProducer;
import io.takhin.daemon.port.log.OffsetAt;
import io.takhin.daemon.port.log.OffsetQuery;
import io.takhin.daemon.port.log.PartitionLog;
import io.takhin.daemon.port.log.ReadRequest;
import io.takhin.daemon.port.log.ReadResult;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** Forwards all calls to another log; subclasses override some of them. */
abstract class ForwardingPartitionLog implements PartitionLog {

    private final PartitionLog log;

    ForwardingPartitionLog(PartitionLog log) {
        this.log = log;
    }

    @Override
    public PartitionId id() {
        return log.id();
    }

    @Override
    public Outcome<Appended> append(ByteBuffer batches, AppendOrigin origin, int leaderEpoch) throws IOException {
        return log.append(batches, origin, leaderEpoch);
    }

    @Override
    public void advanceHighWatermark(long offset) throws IOException {
        log.advanceHighWatermark(offset);
    }

    @Override
    public Outcome<ReadResult> read(ReadRequest request) throws IOException {
        return log.read(request);
    }

    @Override
    public OffsetAt offsetAt(OffsetQuery query) throws IOException {
        return log.offsetAt(query);
    }

    @Override
    public Outcome<Long> trim(long beforeOffset) throws IOException {
        return log.trim(beforeOffset);
    }

    @Override
    public void flush() throws IOException {
        log.flush();
    }

    @Override
    public List<ActiveProducer> producers() {
        return log.producers();
    }

    @Override
    public long startOffset() {
        return log.startOffset();
    }

    @Override
    public long endOffset() {
        return log.endOffset();
    }

    @Override
    public long highWatermark() {
        return log.highWatermark();
    }

    @Override
    public long lastStableOffset() {
        return log.lastStableOffset();
    }

    @Override
    public long sizeBytes() {
        return log.sizeBytes();
    }
}
