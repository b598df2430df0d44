package io.takhin.daemon.direct;

import io.takhin.daemon.file.FreeSpace;
import io.takhin.daemon.memory.StateLimit;
import io.takhin.daemon.port.FaultHandler;
import io.takhin.daemon.port.PartitionCapacity;
import io.takhin.daemon.port.log.ReplicaStore;
import io.takhin.daemon.port.log.RetentionLimit;
import io.takhin.daemon.port.log.TopicConfigRules;
import io.takhin.daemon.port.metadata.CommandLog;
import io.takhin.daemon.port.metadata.MetadataStore;
import java.time.Clock;

/**
 * The ports of a {@link DirectBackend}. The backend owns logs, store and commands once it is open, and closes them.
 *
 * @param logs the partition logs, not opened yet
 * @param rules validates topic configs
 * @param store the metadata
 * @param disk free space of the disk with the logs
 * @param faults receives failures
 * @param clock the wall clock, for creation times
 * @param capacity the number of partitions that this process can host
 * @param producers keeps the state of producers across restarts
 * @param producerState the limit on the memory of that state
 * @param retention the records that retention must not delete yet
 */
public record DirectPorts(
        ReplicaStore logs,
        TopicConfigRules rules,
        MetadataStore store,
        CommandLog commands,
        FreeSpace disk,
        FaultHandler faults,
        Clock clock,
        PartitionCapacity capacity,
        ProducerSnapshot producers,
        StateLimit producerState,
        RetentionLimit retention) {}
