package io.takhin.raft.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.takhin.common.net.BytePool;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.nio.ByteBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FrameReaderTest {

    private static final int ANNOUNCED_BYTES = 8 << 20;

    private final FrameMemory memory = new FrameMemory(new BytePool("test", 64 << 20));
    private long usedAtTheEnd;

    @ParameterizedTest
    @CsvSource({"100, 65536", "300000, 1200000", "4000000, 2097152"})
    void theFirstBufferOfAFrameFollowsWhatTheConnectionHasSentBefore(int earlierBytes, long bufferBytes)
            throws Exception {
        // Given a complete frame, and the header of a large one
        var bytes = ByteBuffer.allocate(2 * PeerChannel.HEADER_BYTES + earlierBytes);
        header(bytes, earlierBytes).position(PeerChannel.HEADER_BYTES + earlierBytes);
        header(bytes, ANNOUNCED_BYTES);
        var in = new ByteArrayInputStream(bytes.array()) {
            @Override
            public int readNBytes(byte[] to, int offset, int length) {
                usedAtTheEnd = memory.usedBytes();
                return super.readNBytes(to, offset, length);
            }
        };
        var reader = new FrameReader(in, memory.connection());
        reader.read().release();

        // When
        assertThrows(EOFException.class, reader::read);

        // Then
        assertEquals(bufferBytes, usedAtTheEnd);
        assertEquals(0, memory.usedBytes());
    }

    private static ByteBuffer header(ByteBuffer to, int size) {
        return to.putInt(PeerChannel.HEADER_BYTES - Integer.BYTES + size)
                .put(PeerFrameType.ANSWER.code())
                .putLong(1);
    }
}
