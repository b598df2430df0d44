package io.takhin.daemon.storage.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;

/** An open file or directory of a {@link MemoryDisk}. */
final class MemoryChannel extends FileChannel {
    private final MemoryDisk disk;
    private final Inode inode;
    private final Path path;
    private long position;

    MemoryChannel(MemoryDisk disk, Path path, Inode inode) {
        this.path = path;
        this.disk = disk;
        this.inode = inode;
    }

    private Inode file() throws IOException {
        if (!isOpen()) {
            throw new ClosedChannelException();
        }
        if (inode.isDirectory) {
            throw new IOException("Is a directory");
        }
        return inode;
    }

    @Override
    public int read(ByteBuffer target, long at) throws IOException {
        long readable = disk.beforeRead(path, file(), at);
        var part = target.slice(target.position(), (int) Math.min(target.remaining(), readable));
        int count = inode.read(part, at);
        target.position(target.position() + part.position());
        return count;
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
        int count = read(target, position);
        position += Math.max(0, count);
        return count;
    }

    @Override
    public long read(ByteBuffer[] targets, int offset, int length) {
        throw new UnsupportedOperationException();
    }

    /** The write that fills the disk is short, and the next one fails. */
    @Override
    public int write(ByteBuffer source, long at) throws IOException {
        disk.requireSpace();
        disk.beforeChange();
        var data = new byte[disk.isFull() ? Math.ceilDiv(source.remaining(), 2) : source.remaining()];
        source.get(data);
        file().write(data, Math.toIntExact(at));
        return data.length;
    }

    @Override
    public int write(ByteBuffer source) throws IOException {
        int count = write(source, position);
        position += count;
        return count;
    }

    @Override
    public long write(ByteBuffer[] sources, int offset, int length) {
        throw new UnsupportedOperationException();
    }

    @Override
    public long position() {
        return position;
    }

    @Override
    public FileChannel position(long newPosition) {
        position = newPosition;
        return this;
    }

    @Override
    public long size() {
        return inode.size();
    }

    @Override
    public FileChannel truncate(long size) throws IOException {
        if (size < size()) {
            disk.beforeChange();
            file().truncate((int) size);
        }
        return position(Math.min(position, size));
    }

    @Override
    public void force(boolean metadata) throws IOException {
        disk.sync(inode);
    }

    @Override
    protected void implCloseChannel() {
        // Closing syncs nothing.
    }

    @Override
    public long transferTo(long at, long count, WritableByteChannel target) throws IOException {
        var bytes = ByteBuffer.allocate(Math.clamp(size() - at, 0, (int) Math.min(count, Integer.MAX_VALUE)));
        var _ = read(bytes, at);
        return target.write(bytes.flip());
    }

    @Override
    public long transferFrom(ReadableByteChannel source, long at, long count) throws IOException {
        var bytes = ByteBuffer.allocate((int) Math.min(count, 4096));
        return source.read(bytes) <= 0 ? 0 : write(bytes.flip(), at);
    }

    @Override
    public MappedByteBuffer map(MapMode mode, long at, long size) {
        throw new UnsupportedOperationException();
    }

    @Override
    public FileLock lock(long at, long size, boolean shared) {
        throw new UnsupportedOperationException();
    }

    @Override
    public FileLock tryLock(long at, long size, boolean shared) {
        throw new UnsupportedOperationException();
    }
}
