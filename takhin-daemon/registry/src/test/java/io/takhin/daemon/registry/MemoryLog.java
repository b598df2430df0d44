package io.takhin.daemon.registry;

import io.takhin.daemon.registry.core.History;
import io.takhin.daemon.registry.core.RegistryException.Code;
import io.takhin.daemon.registry.core.SchemaRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Random;

/** The log of a cluster. With faults, requests fail, replies are lost, and appends arrive late or twice. */
final class MemoryLog implements SchemaLog {

    private final List<Entry> entries = new ArrayList<>();
    private final List<Runnable> delayed = new ArrayList<>();
    private long next;
    private int history;
    private Random faults;

    /** Runs before an append, as the requests of other nodes would. */
    private Runnable beforeAppend = () -> {};

    /** The log at some time. */
    record Backup(List<Entry> entries, long next) {}

    void faults(Random random, Runnable others) {
        faults = random;
        beforeAppend = others;
    }

    private boolean fault() {
        return faults != null && faults.nextInt(12) == 0;
    }

    void add(String key, String value) {
        entries.add(new Entry(next++, new SchemaRecord(key, value)));
    }

    List<SchemaRecord> records() {
        return entries.stream().map(Entry::record).toList();
    }

    void compact() {
        var latest = new HashMap<String, Long>();
        entries.forEach(entry -> latest.put(entry.record().key(), entry.offset()));
        entries.removeIf(entry -> latest.get(entry.record().key()) != entry.offset());
    }

    Backup backup() {
        return new Backup(List.copyOf(entries), next);
    }

    void restore(Backup backup) {
        entries.clear();
        entries.addAll(backup.entries);
        next = backup.next;
        delayed.clear();
        history++;
    }

    private End end() {
        return new End(new History("h" + history, history == 0), next);
    }

    @Override
    public End end(long deadline) {
        if (!delayed.isEmpty() && fault()) {
            delayed.removeFirst().run();
        }
        if (fault()) {
            throw Code.UNAVAILABLE.because("no leader");
        }
        return end();
    }

    @Override
    public boolean hasMoved(End end) {
        return !end.equals(end());
    }

    @Override
    public Page read(long offset, long deadline) {
        var page = entries.stream().filter(entry -> entry.offset() >= offset).toList();
        return new Page(page, next);
    }

    @Override
    public Result append(End end, List<SchemaRecord> records, long deadline) {
        beforeAppend.run();
        if (fault()) {
            delayed.add(() -> appendAt(end, records));
            return Result.UNKNOWN;
        }
        if (!appendAt(end, records)) {
            return Result.OUTDATED;
        }
        return fault() ? Result.UNKNOWN : fault() ? Result.OUTDATED : Result.APPENDED;
    }

    private boolean appendAt(End end, List<SchemaRecord> records) {
        if (end.offset() != next) {
            return false;
        }
        records.forEach(record -> entries.add(new Entry(next++, record)));
        return true;
    }
}
