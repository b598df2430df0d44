package io.takhin.daemon.storage;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.port.log.ReplicaStore;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes damage reports to the repair handler, and remembers the logs that only an operator can repair. Thread-safe.
 */
final class DamageReports {

    private static final Logger LOG = LoggerFactory.getLogger(DamageReports.class);

    private final Set<PartitionId> unrepaired = ConcurrentHashMap.newKeySet();
    private volatile ReplicaStore.DamageHandler handler = (_, _) -> false;

    void onDamage(ReplicaStore.DamageHandler newHandler) {
        handler = newHandler;
    }

    void report(PartitionId partition, IOException damage) {
        if (handler.repairs(partition, damage)) {
            unrepaired.remove(partition);
        } else if (unrepaired.add(partition)) {
            LOG.atError()
                    .addKeyValue("partition", partition)
                    .addKeyValue("problem", damage.getMessage())
                    .log("A log is damaged, and no other node has a copy; takhin health shows the next step");
        }
    }

    /** A live view of the partitions whose last reported damage is not being repaired. Some may be intact again. */
    Set<PartitionId> unrepaired() {
        return unrepaired;
    }
}
