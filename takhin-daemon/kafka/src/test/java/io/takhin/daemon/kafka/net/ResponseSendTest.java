package io.takhin.daemon.kafka.net;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.network.ByteBufferSend;
import org.apache.kafka.common.network.Send;
import org.apache.kafka.common.network.TransferableChannel;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.MultiRecordsSend;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ResponseSendTest {

    /** The connection of a client that reads as fast as the node writes. */
    private static final class Fast implements TransferableChannel {

        private final ByteArrayOutputStream out = new ByteArrayOutputStream();

        @Override
        public boolean hasPendingWrites() {
            return false;
        }

        @Override
        public long transferFrom(FileChannel file, long position, long count) throws IOException {
            return file.transferTo(position, count, Channels.newChannel(out));
        }

        @Override
        public long write(ByteBuffer[] sources, int offset, int length) throws IOException {
            long written = 0;
            for (int i = offset; i < offset + length; i++) {
                written += write(sources[i]);
            }
            return written;
        }

        @Override
        public long write(ByteBuffer[] sources) throws IOException {
            return write(sources, 0, sources.length);
        }

        @Override
        public int write(ByteBuffer source) throws IOException {
            return Channels.newChannel(out).write(source);
        }

        @Override
        public boolean isOpen() {
            return true;
        }

        @Override
        public void close() {}
    }

    @Test
    void sendsALargeResponseInParts(@TempDir Path directory) throws Exception {
        // Given
        var bytes = new byte[3_000_000];
        new Random(7).nextBytes(bytes);
        var file = Files.write(directory.resolve("records"), bytes);
        try (var records = FileRecords.open(file.toFile())) {
            var parts = new ArrayDeque<Send>(List.of(
                    new ByteBufferSend(
                            ByteBuffer.wrap(bytes, 0, 10),
                            ByteBuffer.wrap(bytes, 10, 0),
                            ByteBuffer.wrap(bytes, 10, 1_000_000 - 10)),
                    records.slice(1_000_000, 2_000_000).toSend()));
            var response = new ResponseSend(new MultiRecordsSend(parts));
            var client = new Fast();

            // When
            int writes = 0;
            while (!response.completed()) {
                int before = client.out.size();
                response.writeTo(client);
                int written = client.out.size() - before;
                assertTrue(written > 0 && written <= 256 << 10, () -> written + " bytes at once");
                writes++;
            }

            // Then
            assertArrayEquals(bytes, client.out.toByteArray());
            assertTrue(writes >= 12, "writes: " + writes);
        }
    }
}
