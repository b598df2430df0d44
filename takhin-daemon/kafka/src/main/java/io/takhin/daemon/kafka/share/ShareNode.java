package io.takhin.daemon.kafka.share;

import io.takhin.daemon.kafka.group.EffectiveConfigs;
import io.takhin.daemon.port.Backend;
import io.takhin.daemon.port.RecordBatches;
import java.util.concurrent.ScheduledExecutorService;
import kafka.server.share.RecordLocks;
import org.apache.kafka.server.share.persister.Persister;

/**
 * What the share partitions on this node use.
 *
 * @param thread the share thread, which owns all sessions and share partitions
 */
record ShareNode(
        Backend backend,
        RecordBatches records,
        Persister persister,
        EffectiveConfigs settings,
        RecordLocks.Environment locks,
        DeadLetterWriter deadLetters,
        LockMemory memory,
        ShareCounts counts,
        ScheduledExecutorService thread) {}
