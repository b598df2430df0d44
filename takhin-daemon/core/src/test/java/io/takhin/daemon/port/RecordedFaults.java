package io.takhin.daemon.port;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Records all reported faults. */
public final class RecordedFaults implements FaultHandler {

    private final List<String> storage = new CopyOnWriteArrayList<>();
    private final List<String> unsupported = new CopyOnWriteArrayList<>();
    private final List<String> skipped = new CopyOnWriteArrayList<>();
    private final List<String> repaired = new CopyOnWriteArrayList<>();
    private final List<Throwable> fatal = new CopyOnWriteArrayList<>();
    private volatile boolean removalExpected;

    @Override
    public void storageFailed(String what, Throwable cause) {
        storage.add(what);
    }

    @Override
    public void fatal(String what, Throwable cause) {
        fatal.add(new AssertionError(what, cause));
    }

    @Override
    public void entrySkipped(String group, long index, Throwable cause) {
        skipped.add(group + "/" + index);
    }

    @Override
    public void replicaRepaired(String partition, String what) {
        repaired.add(partition);
    }

    @Override
    public void unsupported(String reason) {
        unsupported.add(reason);
    }

    @Override
    public void removed(String cluster) {
        if (!removalExpected) {
            fatal.add(new AssertionError("removed from " + cluster));
        }
    }

    @Override
    public void restart() {
        fatal.add(new AssertionError("a recovery restarts the node"));
    }

    /** From now on, the removal of a node is no fault. */
    public void expectRemoval() {
        removalExpected = true;
    }

    /** The skipped entries, as {@code group/index}. */
    public List<String> skipped() {
        return skipped;
    }

    /** The partitions whose damaged replicas were repaired. */
    public List<String> repaired() {
        return repaired;
    }

    /** Why the node stopped applying entries. */
    public List<String> unsupported() {
        return unsupported;
    }

    /** The reported I/O errors. */
    public List<String> storage() {
        return storage;
    }

    /** Fails if a bug was reported. */
    public void assertNoBug() {
        for (var fault : fatal) {
            throw new AssertionError(fault);
        }
    }
}
