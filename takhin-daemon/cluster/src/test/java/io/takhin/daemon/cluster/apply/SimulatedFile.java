package io.takhin.daemon.cluster.apply;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** The segments of one partition on a simulated disk, and how much of them a power loss leaves. */
public final class SimulatedFile {

    /**
     * A batch as it was written.
     *
     * @param base its first offset
     * @param last its last offset
     * @param bytes all of it
     */
    public record Batch(long base, long last, byte[] bytes) {}

    private final List<Batch> batches = new ArrayList<>();
    /** Where the first segment begins. */
    private long first;

    private long start;
    private long end;
    private long syncedStart;
    private long syncedEnd;

    long start() {
        return start;
    }

    public long end() {
        return end;
    }

    public List<Batch> batches() {
        return batches;
    }

    /** An estimate of its size: its batches have about the same. */
    long bytes() {
        return batches.isEmpty() ? 0 : (long) batches.size() * batches.getLast().bytes.length;
    }

    void append(Batch batch) {
        batches.add(batch);
        end = batch.last + 1;
    }

    /** Continues at a later offset. */
    void skip(long offset) {
        end = Math.max(end, offset);
    }

    void sync() {
        syncedStart = start;
        syncedEnd = end;
    }

    /** Moves the start; whole segments before it go, or stay for now. */
    void trim(long offset, boolean deletes) {
        start = offset;
        if (deletes) {
            batches.removeIf(batch -> batch.last < offset);
            first = batches.isEmpty() ? end : batches.getFirst().base;
        }
    }

    void truncate(long offset) {
        batches.removeIf(batch -> batch.last >= offset);
        end = offset;
        syncedEnd = Math.min(syncedEnd, offset);
    }

    void restart(long offset) {
        batches.clear();
        first = offset;
        start = offset;
        end = offset;
        sync();
    }

    /** Loses the power: of what was not synced, some of the beginning is left. */
    void lose(Random random) {
        int kept = 0;
        while (kept < batches.size() && batches.get(kept).last < syncedEnd) {
            kept++;
        }
        kept += random.nextInt(batches.size() - kept + 1);
        batches.subList(kept, batches.size()).clear();
        long written = Math.max(syncedEnd, batches.isEmpty() ? first : batches.getLast().last + 1);
        start = random.nextBoolean() ? start : Math.max(syncedStart, first);
        if (start > written) {
            // As Kafka does with a log that ends before its start.
            restart(start);
        } else {
            end = written;
            sync();
        }
    }
}
