package io.takhin.raft.peer;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * Reads the frames of one connection. Memory for a frame grows with the received bytes, whatever length it announces,
 * and a frame must be complete within a timeout after its first byte. Used by one thread; any thread may call
 * {@link #isStalled}.
 */
final class FrameReader {

    /** Time limit for a frame from its first byte on; the largest frame needs 5 Mbit/s. */
    private static final long FRAME_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** Buffer size before a frame's body arrives. */
    private static final int FIRST_BYTES = 64 << 10;

    /** The buffer is at most this many times larger than the received bytes. */
    private static final int GROWTH = 4;

    /**
     * Up to this size, an earlier frame is credited as received bytes when a buffer is sized, so that a typical entry
     * needs only one buffer.
     */
    private static final int CREDIT_BYTES_MAX = 512 << 10;

    private final InputStream in;
    private final FrameMemory.Connection memory;
    private volatile long sinceNanos = PeerTimer.NOT_WAITING;
    private int creditBytes;

    FrameReader(InputStream in, FrameMemory.Connection memory) {
        this.in = in;
        this.memory = memory;
    }

    /** Waits for the next frame, which the caller must release. */
    PeerFrame read() throws IOException {
        var header = new byte[PeerChannel.HEADER_BYTES];
        // An idle peer may be silent for any time.
        fill(header, 0, 1);
        var charge = memory.charge();
        boolean read = false;
        try {
            sinceNanos = PeerTimer.now();
            fill(header, 1, header.length);
            var fields = ByteBuffer.wrap(header);
            int size = fields.getInt() - PeerChannel.HEADER_BYTES + Integer.BYTES;
            var kind = PeerFrameType.of(fields.get());
            kind.check(size);
            var frame = new PeerFrame(kind, fields.getLong(), body(size, charge), charge);
            read = true;
            return frame;
        } finally {
            sinceNanos = PeerTimer.NOT_WAITING;
            if (!read) {
                charge.release();
            }
        }
    }

    /** Whether a frame has been incomplete for too long. */
    boolean isStalled() {
        long since = sinceNanos;
        return since != PeerTimer.NOT_WAITING && System.nanoTime() - since > FRAME_NANOS;
    }

    private byte[] body(int size, FrameMemory.Charge charge) throws IOException {
        var bytes = new byte[0];
        while (bytes.length < size) {
            int had = bytes.length;
            int next = (int) Math.min(size, Math.max(FIRST_BYTES, (long) GROWTH * Math.max(had, creditBytes)));
            charge(charge, next - had);
            bytes = Arrays.copyOf(bytes, next);
            fill(bytes, had, next);
        }
        creditBytes = Math.clamp(size, creditBytes, CREDIT_BYTES_MAX);
        return bytes;
    }

    /** Charges memory; the time spent waiting does not count against the peer. */
    private void charge(FrameMemory.Charge charge, int bytes) throws IOException {
        long before = System.nanoTime();
        charge.add(bytes);
        long since = sinceNanos; // written only by this thread
        sinceNanos = since + (System.nanoTime() - before & ~1);
    }

    private void fill(byte[] bytes, int from, int to) throws IOException {
        if (in.readNBytes(bytes, from, to - from) < to - from) {
            throw new EOFException("the peer closed the connection");
        }
    }
}
