package io.takhin.daemon.kafka.coordinator;

/**
 * A hash table from 64-bit hashes to positive numbers, with 12 bytes for a slot: the accounting must stay small
 * compared with what it accounts for. Not thread-safe.
 */
final class SizeTable {

    private static final int SLOTS_MIN = 16;

    private long[] keys = new long[SLOTS_MIN];
    /** The value in each slot; 0 marks a free slot. */
    private int[] values = new int[SLOTS_MIN];

    private int count;

    /** The value of a key; 0 if there is none. */
    int get(long key) {
        return values[slot(key)];
    }

    /** Sets the value of a key, 0 to remove it, and returns the previous one. */
    int put(long key, int value) {
        int slot = slot(key);
        int before = values[slot];
        if (before == 0 && value > 0) {
            count++;
        } else if (before > 0 && value == 0) {
            count--;
            freeSlot(slot);
            return before;
        }
        keys[slot] = key;
        values[slot] = value;
        if (count > keys.length / 4 * 3) {
            grow();
        }
        return before;
    }

    /** The slot of a key, or the free one where it belongs. */
    private int slot(long key) {
        int slot = home(key);
        while (values[slot] != 0 && keys[slot] != key) {
            slot = next(slot);
        }
        return slot;
    }

    private int home(long key) {
        return (int) key & (keys.length - 1);
    }

    private int next(int slot) {
        return (slot + 1) & (keys.length - 1);
    }

    /** Frees a slot, and moves back the following entries that a lookup would otherwise miss. */
    private void freeSlot(int freed) {
        int hole = freed;
        for (int slot = next(hole); values[slot] != 0; slot = next(slot)) {
            int distance = (slot - home(keys[slot])) & (keys.length - 1);
            if (distance >= ((slot - hole) & (keys.length - 1))) {
                keys[hole] = keys[slot];
                values[hole] = values[slot];
                hole = slot;
            }
        }
        values[hole] = 0;
    }

    private void grow() {
        var oldKeys = keys;
        var oldValues = values;
        keys = new long[oldKeys.length * 2];
        values = new int[oldKeys.length * 2];
        for (int n = 0; n < oldKeys.length; n++) {
            if (oldValues[n] != 0) {
                int slot = slot(oldKeys[n]);
                keys[slot] = oldKeys[n];
                values[slot] = oldValues[n];
            }
        }
    }
}
