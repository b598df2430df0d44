package io.takhin.daemon.storage.repair;

import io.takhin.common.record.BatchFormat;
import io.takhin.common.record.Expirations;
import io.takhin.daemon.core.replica.BatchHeader;
import io.takhin.daemon.port.log.CopySourceException;
import io.takhin.daemon.port.log.ReplicaStore;
import io.takhin.daemon.storage.segment.BatchBytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/** The batches that the manifest of a replica confirms, fetched in chunks. Not thread-safe. */
final class PeerBatches {

    private final ReplicaStore.Batches peer;
    private ByteBuffer chunk = ByteBuffer.allocate(0);
    private Expirations expirations = Expirations.NONE;
    private boolean ended;

    PeerBatches(ReplicaStore.Batches peer) {
        this.peer = peer;
    }

    /** The first batch that ends after an offset. The offsets of the calls must not decrease. */
    Optional<ByteBuffer> after(long offset) throws IOException {
        if (!ended && !skipTo(offset)) {
            var copied = peer.from(offset);
            chunk = copied.bytes().slice();
            expirations = copied.expirations();
            if (BatchHeader.endOfWhole(chunk) < chunk.limit()
                    || !BatchHeader.readAll(chunk).stream().allMatch(header -> header.isValid(chunk))) {
                throw new CopySourceException(
                        "another replica has sent an invalid batch from offset " + offset + " on");
            }
            ended = !skipTo(offset);
        }
        return ended ? Optional.empty() : Optional.of(BatchBytes.at(chunk, chunk.position()));
    }

    /** The expirations of the log that the last batch came from. */
    Expirations expirations() {
        return expirations;
    }

    private boolean skipTo(long offset) {
        while (chunk.hasRemaining() && BatchFormat.endOffsetAt(chunk, chunk.position()) <= offset) {
            chunk.position(chunk.position() + (int) BatchFormat.sizeAt(chunk, chunk.position()));
        }
        return chunk.hasRemaining();
    }
}
