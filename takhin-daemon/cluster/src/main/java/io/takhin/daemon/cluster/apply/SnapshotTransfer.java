package io.takhin.daemon.cluster.apply;

import io.takhin.common.json.RecordJson;
import io.takhin.daemon.memory.MemoryBudget;
import io.takhin.raft.apply.RaftGroupMachine;
import io.takhin.raft.snapshot.Snapshot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Copies a snapshot between nodes. If it is too large for one message, the reply has only its start, and the receiver
 * requests the rest in parts. The checksum shows whether all parts belong to the same snapshot.
 */
public final class SnapshotTransfer {
    private SnapshotTransfer() {}

    /** The answer to {@link ReplicaQuery.NewestSnapshot}. */
    public static byte[] start(Snapshot snapshot) {
        var bytes = snapshot.toBytes();
        return bytes.length <= LargeBatch.MESSAGE_BYTES_MAX ? bytes : Arrays.copyOf(bytes, LargeBatch.PART_BYTES);
    }

    /** The answer to {@link ReplicaQuery.SnapshotPart}; empty if the snapshot ends before that position. */
    public static byte[] part(Snapshot snapshot, int position) {
        var bytes = snapshot.toBytes();
        int from = Math.clamp((long) Snapshot.HEADER_BYTES + position, 0, bytes.length);
        return Arrays.copyOfRange(bytes, from, from + Math.min(LargeBatch.PART_BYTES, bytes.length - from));
    }

    /**
     * Fetches the newest snapshot of a peer. Blocks.
     *
     * @throws IOException if the peer does not answer, or has written another snapshot meanwhile
     */
    public static Snapshot fetch(RaftGroupMachine.Source peer) throws IOException {
        var start = peer.query(RecordJson.toBytes(new ReplicaQuery.NewestSnapshot()));
        long size = start.length < Snapshot.HEADER_BYTES ? 0 : Snapshot.sizeOf(start);
        if (size <= start.length) {
            return Snapshot.read(start);
        }
        if (size > MemoryBudget.oversizedBytesMax()) {
            throw new IOException(
                    "the peer's snapshot has " + size + " bytes, which is too much for the heap of this node");
        }
        var whole =
                ByteBuffer.allocate((int) Math.min(size, Integer.MAX_VALUE - 8)).put(start);
        while (whole.hasRemaining()) {
            var part = peer.query(
                    RecordJson.toBytes(new ReplicaQuery.SnapshotPart(whole.position() - Snapshot.HEADER_BYTES)));
            if (part.length == 0 || part.length > whole.remaining()) {
                throw new IOException("the peer has replaced its snapshot during the copy");
            }
            whole.put(part);
        }
        return Snapshot.read(whole.array());
    }
}
