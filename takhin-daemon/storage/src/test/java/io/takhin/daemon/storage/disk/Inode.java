package io.takhin.daemon.storage.disk;

import java.nio.ByteBuffer;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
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

    void write(byte[] data, int position) {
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

    void sync() {
        if (!unsynced.isEmpty()) {
            syncedEntries = new HashMap<>(entries);
            syncedBytes = Arrays.copyOf(bytes, size);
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
        var copy = new Inode(isDirectory);
        copy.write(Arrays.copyOf(bytes, size), 0);
        entries.forEach((name, child) -> copy.entries.put(name, child.afterPowerLoss(random, kept)));
        copy.sync();
        return copy;
    }
}
