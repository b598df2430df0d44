package io.takhin.daemon.storage.disk;

import java.nio.ByteBuffer;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;

/** A file or directory of a {@link MemoryDisk}: what processes see, what is synced, and the changes in between. */
final class Inode {
    private static final int SECTOR_BYTES = 512;

    final boolean isDirectory;
    FileTime modified = FileTime.fromMillis(0);

    private Map<String, Inode> entries = new HashMap<>();
    private Map<String, Inode> syncedEntries = Map.of();
    /** Has only zeros from {@link #size} on. */
    private byte[] bytes = {};

    private byte[] syncedBytes = {};
    private int size;
    /** Each repeats a change after a power loss, completely or in part. */
    private final List<Consumer<Random>> unsynced = new ArrayList<>();

    /** The pages that the next sync writes. To keep the files small, a page has the size of a sector. */
    private final BitSet dirty = new BitSet();

    /** The pages whose sync has failed. They are clean, so no later sync writes them unless they are written again. */
    private final BitSet unwritten = new BitSet();

    /** The sectors that can't be read until they are written again. */
    private final BitSet unreadable = new BitSet();

    /** The smallest size since the last sync. */
    private int sizeMin;

    Inode(boolean isDirectory) {
        this.isDirectory = isDirectory;
    }

    int size() {
        return size;
    }

    Map<String, Inode> entries() {
        return Collections.unmodifiableMap(entries);
    }

    /** Changes the entries of a directory atomically. */
    void change(Consumer<Map<String, Inode>> change) {
        change.accept(entries);
        unsynced.add(_ -> change.accept(entries));
    }

    int read(ByteBuffer target, long position) {
        if (position >= size) {
            return -1;
        }
        int count = Math.min(target.remaining(), size - (int) position);
        target.put(bytes, (int) position, count);
        return count;
    }

    void makeUnreadable(int position) {
        unreadable.set(position / SECTOR_BYTES);
    }

    /** The number of bytes from a position to the next unreadable sector. */
    long readableFrom(long position) {
        int sector = position < size ? unreadable.nextSetBit((int) position / SECTOR_BYTES) : -1;
        return sector < 0 ? Long.MAX_VALUE : Math.max(0, (long) sector * SECTOR_BYTES - position);
    }

    /** A new file with the same bytes. */
    Inode copy() {
        var copy = new Inode(isDirectory);
        copy.write(Arrays.copyOf(bytes, size), 0);
        copy.unreadable.or(unreadable);
        return copy;
    }

    void write(byte[] data, int position) {
        int first = position / SECTOR_BYTES;
        int end = Math.ceilDiv(position + data.length, SECTOR_BYTES);
        dirty.set(first, end);
        unwritten.clear(first, end);
        unreadable.clear(first, end);
        put(data, position, 0, data.length);
        unsynced.add(random -> {
            switch (random.nextInt(6)) {
                case 0 -> put(data, position, 0, random.nextInt(data.length + 1));
                case 1 -> putSomeSectors(data, position, random);
                default -> put(data, position, 0, data.length);
            }
        });
    }

    private void putSomeSectors(byte[] data, int position, Random random) {
        resize(Math.max(size, position + data.length));
        for (int from = -(position % SECTOR_BYTES); from < data.length; from += SECTOR_BYTES) {
            if (random.nextBoolean()) {
                put(data, position, Math.max(0, from), Math.min(data.length, from + SECTOR_BYTES));
            }
        }
    }

    private void put(byte[] data, int position, int from, int to) {
        resize(Math.max(size, position + to));
        System.arraycopy(data, from, bytes, position + from, to - from);
    }

    void truncate(int newSize) {
        for (var pages : List.of(dirty, unwritten, unreadable)) {
            pages.clear(Math.ceilDiv(newSize, SECTOR_BYTES), Integer.MAX_VALUE);
        }
        sizeMin = Math.min(sizeMin, newSize);
        resize(newSize);
        unsynced.add(_ -> resize(newSize));
    }

    private void resize(int newSize) {
        if (newSize > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(newSize, 2 * size));
        }
        Arrays.fill(bytes, Math.min(size, newSize), size, (byte) 0);
        size = newSize;
    }

    /** Marks the dirty pages as clean without writing them, as Linux does after a failed sync. */
    void failSync() {
        unwritten.or(dirty);
        dirty.clear();
    }

    void sync() {
        if (!unsynced.isEmpty()) {
            syncedEntries = new HashMap<>(entries);
            var before = Arrays.copyOf(Arrays.copyOf(syncedBytes, sizeMin), size);
            syncedBytes = Arrays.copyOf(bytes, size);
            unwritten.stream()
                    .map(page -> page * SECTOR_BYTES)
                    .forEach(at -> System.arraycopy(before, at, syncedBytes, at, Math.min(SECTOR_BYTES, size - at)));
            sizeMin = size;
            dirty.clear();
            unsynced.clear();
        }
    }

    void syncTree() {
        sync();
        entries.values().forEach(Inode::syncTree);
    }

    /**
     * Keeps each unsynced change in this tree with a probability. An inode that then has two names gets a copy for
     * each.
     */
    Inode afterPowerLoss(Random random, double kept) {
        entries = new HashMap<>(syncedEntries);
        bytes = syncedBytes.clone();
        size = bytes.length;
        for (var change : unsynced) {
            if (random.nextDouble() < kept) {
                change.accept(random);
            }
        }
        var copy = copy();
        entries.forEach((name, child) -> copy.entries.put(name, child.afterPowerLoss(random, kept)));
        copy.sync();
        return copy;
    }

    /** A copy of this tree as processes see it. */
    Inode copyTree() {
        var copy = new Inode(isDirectory);
        copy.modified = modified;
        copy.bytes = Arrays.copyOf(bytes, size);
        copy.size = size;
        entries.forEach((name, child) -> copy.entries.put(name, child.copyTree()));
        return copy;
    }
}
