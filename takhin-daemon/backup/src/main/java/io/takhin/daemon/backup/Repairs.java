package io.takhin.daemon.backup;

import io.takhin.common.backup.write.BackupWriter;
import io.takhin.common.model.PartitionId;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The damage that a {@link StoreCheck} has found, from then until it is repaired or a restore point no longer depends
 * on it. The thread of the check adds to it, and the writer's thread takes from it. Thread-safe.
 */
final class Repairs {

    private static final Logger LOG = LoggerFactory.getLogger(Repairs.class);

    private final Set<PartitionId> partitions = new HashSet<>();
    private boolean chain;
    private @Nullable String problem;
    private boolean checking;
    private @Nullable String unreadable;

    /**
     * Counts the requests for a restore point that does not depend on the damaged objects. {@code stored} counts how
     * many of these requests are fulfilled.
     */
    private long requested;

    private long stored;

    /** Records that a check has found damage, and is about to store objects again. */
    synchronized void found(String damage) {
        LOG.atWarn().addKeyValue("reason", damage).log("the store has lost objects of the backup; storing them again");
        problem = "the newest restore point is damaged, and is being repaired: " + damage;
        checking = true;
    }

    /**
     * Requests a new copy of a partition. Called when an object can't be stored again, because the log no longer has
     * the same records.
     */
    synchronized void copyAgain(PartitionId partition) {
        partitions.add(partition);
        requested++;
    }

    /** Records that the store has returned an error instead of the object with this key. */
    synchronized void failedToRead(String key) {
        unreadable = key;
    }

    /** The key of the last object that a check has failed to read, which the following checks read as well. */
    synchronized Optional<String> unreadable() {
        return Optional.ofNullable(unreadable);
    }

    /** Requests a new chain of manifests, because a manifest of the current chain is lost. */
    synchronized void restartChain() {
        chain = true;
        requested++;
    }

    /** Records that a check has ended, and has either repaired what it found or requested another restore point. */
    synchronized void checked() {
        checking = false;
        clearIfRepaired();
    }

    /** Passes the requests to the writer; returns the argument for {@link #stored}. */
    synchronized long apply(BackupWriter writer) {
        partitions.forEach(writer::copyAgain);
        partitions.clear();
        if (chain) {
            writer.restartChain();
            chain = false;
        }
        return requested;
    }

    /** Records that a restore point was stored after {@link #apply} had returned {@code handled}. */
    synchronized void stored(long handled) {
        stored = handled;
        clearIfRepaired();
    }

    private void clearIfRepaired() {
        if (problem != null && !checking && !isPending()) {
            problem = null;
            LOG.atInfo().log("the backup is repaired");
        }
    }

    /** Whether the repair waits for the next restore point. */
    synchronized boolean isPending() {
        return stored < requested;
    }

    /** Why the newest restore point can't be restored. */
    synchronized Optional<String> problem() {
        return Optional.ofNullable(problem);
    }
}
