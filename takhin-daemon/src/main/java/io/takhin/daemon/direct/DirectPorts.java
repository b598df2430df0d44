package io.takhin.daemon.direct;

import io.takhin.daemon.file.FreeSpace;
import io.takhin.daemon.port.FaultHandler;
import io.takhin.daemon.port.PartitionCapacity;
import io.takhin.daemon.port.log.LogStore;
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
 */
public record DirectPorts(
        LogStore logs,
        TopicConfigRules rules,
        MetadataStore store,
        CommandLog commands,
        FreeSpace disk,
        FaultHandler faults,
        Clock clock,
        PartitionCapacity capacity) {}
