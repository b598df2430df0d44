package io.takhin.raft.peer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ChannelInputTest {

    @Test
    void returnsEachByteOnceWhileItsBufferGrows() throws IOException {
        // Given
        var random = new Random(1);
        var bytes = new byte[1 << 20];
        random.nextBytes(bytes);
        var rest = Channels.newChannel(new ByteArrayInputStream(bytes, 1, bytes.length - 1));

        try (var in = new ChannelInput(rest, bytes[0])) {
            // When, Then
            assertEquals(bytes[0] & 0xFF, in.read());
            assertEquals(0, in.available());
            for (int at = 1; at < bytes.length; ) {
                int count = Math.min(bytes.length - at, random.nextInt(40_000));
                assertArrayEquals(Arrays.copyOfRange(bytes, at, at + count), in.readNBytes(count));
                at += count;
            }
            assertEquals(-1, in.read());
            assertEquals(-1, in.read(bytes));
        }
    }
}
