package io.takhin.cli.snapshot;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Reads a file through {@link DirectFiles}. One buffer is read while the other is consumed. Used by one thread. */
final class DirectInput extends InputStream {

    private final FileChannel file;
    private final int blockBytes;
    private final ExecutorService reader = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().daemon().name("takhin-snapshot-reader").factory());
    private ByteBuffer current;
    private ByteBuffer next;
    private CompletableFuture<Void> reading;

    /** Position of the next buffer. */
    private long position;

    /** Opens a file and starts to read it. */
    DirectInput(Path path) throws IOException {
        this.file = DirectFiles.open(path, StandardOpenOption.READ);
        this.blockBytes = DirectFiles.blockBytes(path);
        this.current = DirectFiles.buffer().limit(0);
        this.next = DirectFiles.buffer();
        this.reading = startReading(next, 0);
    }

    @Override
    public int read() throws IOException {
        return fill() ? current.get() & 0xff : -1;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        if (!fill()) {
            return -1;
        }
        int count = Math.min(length, current.remaining());
        current.get(target, offset, count);
        return count;
    }

    /** Whether there are bytes in the current buffer, after waiting for the next one if necessary. */
    private boolean fill() throws IOException {
        if (!current.hasRemaining()) {
            DirectFiles.await(reading);
            var consumed = current.clear();
            current = next.flip();
            next = consumed;
            position += current.limit();
            // Only the last buffer is not full, and the position after it may be within a block.
            if (current.limit() == current.capacity()) {
                reading = startReading(next, position);
            } else {
                next.limit(0);
            }
        }
        return current.hasRemaining();
    }

    private CompletableFuture<Void> startReading(ByteBuffer buffer, long from) {
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        int count;
                        do {
                            count = file.read(buffer, from + buffer.position());
                            // A read that ends within a block has reached the end of the file.
                        } while (count > 0 && buffer.hasRemaining() && buffer.position() % blockBytes == 0);
                    } catch (IOException e) {
                        throw new CompletionException(e);
                    }
                },
                reader);
    }

    @Override
    public void close() throws IOException {
        reader.close();
        file.close();
    }
}
