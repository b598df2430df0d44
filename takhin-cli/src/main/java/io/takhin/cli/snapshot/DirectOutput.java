package io.takhin.cli.snapshot;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Appends to a file through {@link DirectFiles}. One buffer is written while the other is filled. Used by one thread.
 */
final class DirectOutput extends OutputStream {

    /** For the end of the file, which is not a whole block. */
    private final FileChannel file;

    private final FileChannel blocks;
    private final ExecutorService writer = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().daemon().name("takhin-snapshot-writer").factory());
    private ByteBuffer filling;
    private ByteBuffer spare;
    private CompletableFuture<Void> writing = CompletableFuture.completedFuture(null);

    /** Position of the first byte in the buffer. */
    private long position;

    /**
     * Opens an existing file.
     *
     * @param size the size up to which the file is kept, in bytes
     */
    DirectOutput(Path path, long size) throws IOException {
        this.file = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
        this.blocks = DirectFiles.open(path, StandardOpenOption.WRITE);
        int blockBytes = DirectFiles.blockBytes(path);
        this.filling = DirectFiles.buffer();
        this.spare = DirectFiles.buffer();
        this.position = size - size % blockBytes;
        file.truncate(size);
        file.read(filling.limit((int) (size - position)), position);
        filling.limit(filling.capacity());
    }

    @Override
    public void write(int b) throws IOException {
        write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] source, int offset, int length) throws IOException {
        for (int done = 0; done < length; ) {
            int count = Math.min(filling.remaining(), length - done);
            filling.put(source, offset + done, count);
            done += count;
            if (!filling.hasRemaining()) {
                DirectFiles.await(writing);
                var full = filling.flip();
                long at = position;
                writing = CompletableFuture.runAsync(() -> writeBlocks(full, at), writer);
                position += full.limit();
                filling = spare.clear();
                spare = full;
            }
        }
    }

    /** Writes everything and syncs the file. */
    void sync() throws IOException {
        DirectFiles.await(writing);
        writeAll(file, filling.duplicate().flip(), position);
        file.force(true);
    }

    private void writeBlocks(ByteBuffer bytes, long at) {
        try {
            writeAll(blocks, bytes, at);
        } catch (IOException e) {
            throw new CompletionException(e);
        }
    }

    private static void writeAll(FileChannel channel, ByteBuffer bytes, long from) throws IOException {
        for (long at = from; bytes.hasRemaining(); ) {
            at += channel.write(bytes, at);
        }
    }

    @Override
    public void close() throws IOException {
        writer.close();
        blocks.close();
        file.close();
    }
}
